import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { MemberAddress } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { AddressBook } from "./address-book.ts";

const A = parseDatacenterId("dc-a");
const B = parseDatacenterId("dc-b");
const HERE = parseRegion("here");

function memberAt(datacenter: MemberAddress["datacenter"], port: number): MemberAddress {
  return { datacenter, region: HERE, grpc: `127.0.0.1:${port}`, http: `http://127.0.0.1:${port + 1}` };
}

test("address book: a member's new address replaces its old one", () => {
  const addressBook = new AddressBook([memberAt(A, 10)]);
  addressBook.add(memberAt(B, 20));
  addressBook.add(memberAt(B, 30));
  expect(addressBook.members).toEqual([memberAt(A, 10), memberAt(B, 30)]);
  addressBook.remove(B);
  expect(addressBook.members).toEqual([memberAt(A, 10)]);
});

test("address book: the voters and regions reported to clients come from the log", () => {
  const addressBook = new AddressBook([memberAt(A, 10), memberAt(B, 20)]);
  const configuration = { voters: [B], outgoing: [], learners: [A] };
  const members = [{ datacenter: B, region: parseRegion("elsewhere") }];
  const view = addressBook.view({
    cluster: "c",
    datacenter: A,
    primaryRegion: HERE,
    leader: B,
    configuration,
    members,
  });
  expect(view).toMatchObject({ cluster: "c", leader: "dc-b", answeredBy: "dc-a" });
  expect(view.datacenters.map(({ datacenter, voter, region }) => [datacenter, voter, region])).toEqual([
    ["dc-a", false, HERE],
    ["dc-b", true, "elsewhere"],
  ]);
});
