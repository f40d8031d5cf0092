import { KvU64 } from "@kvorum/sdk";
import { formatKey, formatValue, parseKeyText, parseValueText } from "@kvorum/sdk/value-text";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isUnfinished, splitWords } from "./split-words.ts";

test.each([
  ["", []],
  ['  get   ["a"]  ', ["get", '["a"]']],
  ['set ["user", 1] {"name": "Ada L.", "n": [1, 2]}', ["set", '["user", 1]', '{"name": "Ada L.", "n": [1, 2]}']],
  [`set '["user",1]' '"two words"'`, ["set", '["user",1]', '"two words"']],
  ['set ["a"] "say \\"hi there\\" ]"', ["set", '["a"]', '"say \\"hi there\\" ]"']],
  ['get ["]"] --consistency eventual', ["get", '["]"]', "--consistency", "eventual"]],
  [`set [ 'a ]', 1 ] 'Ada L.' --database 'my db'`, ["set", "[ 'a ]', 1 ]", "'Ada L.'", "--database", "my db"]],
  [`set '["a"]' '1'`, ["set", '["a"]', "1"]],
  [`set '["a"]' '{"mistake":}'`, ["set", '["a"]', '{"mistake":}']],
  [`atomic check [1] '00ff' enqueue 'a'`, ["atomic", "check", "[1]", "00ff", "enqueue", "'a'"]],
  [`set [1] new Set([1, 2])`, ["set", "[1]", "new Set([1, 2])"]],
  [".database it's/mine", [".database", "it's/mine"]],
])("splitWords: %s", (line, words) => {
  expect(splitWords(line)).toEqual(words);
});

test.each(['get ["a"', 'set ["a"] "x', "get '[1]"])("splitWords: %s is refused", (line) => {
  expect(() => splitWords(line)).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

test("splitWords: any JSON is one word", async () => {
  const documents = fc
    .oneof(fc.string(), fc.array(fc.jsonValue()), fc.dictionary(fc.string(), fc.jsonValue()))
    .map((value) => JSON.stringify(value));
  await fc.assert(
    fc.property(documents, documents, (one, other) => {
      expect(splitWords(`set ${one}  ${other} --json`)).toEqual(["set", one, other, "--json"]);
    }),
  );
});

test("splitWords: a printed key and value come back unchanged, and only the last of their lines ends the command", async () => {
  const values = fc.oneof(
    fc.anything({ withBigInt: true, withDate: true, withMap: true, withSet: true, withTypedArray: true, maxDepth: 2 }),
    fc.json({ maxDepth: 1 }),
    fc.constantFrom(new KvU64(1n), new ArrayBuffer(2), /a ['"]/, new Date(Number.NaN), "1n", "NaN", "/a/", "\uFFFD"),
  );
  await fc.assert(
    fc.property(fc.array(fc.string()), values, (key, value) => {
      const lines = `set ${formatKey(key)}  ${formatValue(value)} --json`.split("\n");
      expect(lines.findIndex((_, i) => !isUnfinished(lines.slice(0, i + 1).join("\n")))).toBe(lines.length - 1);
      const [, keyText = "", valueText = "", ...rest] = splitWords(lines.join("\n"));
      expect([parseKeyText(keyText), parseValueText(valueText), rest]).toEqual([key, value, ["--json"]]);
    }),
    { numRuns: 300 },
  );
});
