// The test vectors of the key encoding in wire.md are written by hand, so this test compares them with the encoder and the decoder.
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { bytesToHex, hexToBytes } from "@kvorum/base";
import { decodeKey, encodeKey, prefixRange } from "@kvorum/keyspace";
import { expect, test } from "vitest";

const PAGE = readFileSync(new URL("../../../docs/reference/wire.md", import.meta.url), "utf8");

test("wire.md: each key has the encoding that is shown beside it", () => {
  const rows = PAGE.split("\n").filter((line) => line.startsWith("| `["));
  expect(rows.length).toBeGreaterThan(10);
  for (const row of rows) {
    const [, source = "", , spaced = ""] = row.split("`");
    const [key, hex] = [runInThisContext(source), spaced.replaceAll(" ", "")];
    expect({ source, hex: bytesToHex(encodeKey(key)), key: decodeKey(hexToBytes(hex)) }).toEqual({ source, hex, key });
  }
});

test("wire.md: the range of a prefix is the one that the SDK lists", () => {
  const { start, end } = prefixRange(encodeKey(["users"]));
  expect(PAGE.replace(/\s/g, "")).toContain(`\`["users"]\`isfrom\`${bytesToHex(start)}\`to\`${bytesToHex(end)}\``);
});
