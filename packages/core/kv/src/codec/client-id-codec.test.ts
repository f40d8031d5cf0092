import { expect, test } from "vitest";
import { commitId } from "../testing/fixtures.ts";
import { clientIdFromBytes, clientIdToBytes } from "./client-id-codec.ts";

test("clientIdToBytes: round-trips through sixteen bytes", () => {
  const { clientId } = commitId(0xabc, 1);
  expect(clientIdToBytes(clientId).length).toBe(16);
  expect(clientIdFromBytes(clientIdToBytes(clientId))).toBe(clientId);
});
