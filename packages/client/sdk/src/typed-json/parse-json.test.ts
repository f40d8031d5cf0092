import { expect, test } from "vitest";
import { parseJson } from "./parse-json.ts";

test("parseJson: an integer that a double cannot represent is rejected, with the alternative", () => {
  expect(() => parseJson('{"id":1234567890123456789}')).toThrow(
    /^1234567890123456789 cannot be represented .* {"\$bigint":"1234/,
  );
  expect(() => parseJson("9007199254740993")).toThrow("9007199254740993 cannot be represented exactly as a number");
});

test("parseJson: a number that a double represents is accepted at any length", () => {
  const text = '[9007199254740992,-9007199254740994,100000000000000000000,0.12345678901234567,"1234567890123456789"]';
  expect(parseJson(text)).toEqual(JSON.parse(text));
});

test("parseJson: a duplicate member is rejected within one object, but not across two", () => {
  expect(() => parseJson('{"a":1,"b":{"c":"\\"a\\":"},"a":2}')).toThrow('one object has "a" twice');
  expect(parseJson('[{"a":{"a":1}},{"a":2}]')).toEqual([{ a: { a: 1 } }, { a: 2 }]);
});
