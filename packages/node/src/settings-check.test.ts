import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { findDifferences } from "./settings-check.ts";

/** Each datacenter is in the region that its name starts with, unless another follows a colon. */
function membersOf(names: string) {
  return names.split(" ").map((word) => {
    const [name = "", region = name.slice(0, 2)] = word.split(":");
    return { datacenter: parseDatacenterId(name), region: parseRegion(region) };
  });
}

const namesOf = (names: string) => names.split(" ").map(parseDatacenterId);
const LOGGED = {
  members: membersOf("us-a us-b us-c eu-a"),
  configuration: { voters: namesOf("us-a us-b"), outgoing: [], learners: namesOf("us-c eu-a") },
  primaryRegion: parseRegion("us"),
};

test.for([
  ["us-a us-b us-c eu-a", "us-a us-b", []],
  ["us-a us-b us-c eu-a", "eu-a", ["kvorum failover --to eu"]],
  ["us-a us-b us-c eu-a", "us-a us-b us-c", ["kvorum datacenter add us-c --voter"]],
  ["us-a us-b us-c eu-a eu-b", "us-a us-b", ["kvorum datacenter add eu-b"]],
  [
    "us-a us-b us-c eu-a:asia",
    "us-a us-b",
    ["kvorum datacenter remove eu-a --force, and then kvorum datacenter add eu-a"],
  ],
  ["us-a us-b us-c eu-a", "us-a", ["kvorum datacenter remove us-b --force, and then kvorum datacenter add us-b"]],
] as const)("findDifferences: settings with the members %s and the voters %s", ([members, voters, commands]) => {
  const settings = { members: membersOf(members), voters: namesOf(voters) };
  expect(findDifferences(settings, LOGGED).map(({ command }) => command)).toEqual(commands);
  expect(findDifferences(settings, { ...LOGGED, members: [] })).toEqual([]);
});
