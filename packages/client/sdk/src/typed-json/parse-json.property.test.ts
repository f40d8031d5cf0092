import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseJson } from "./parse-json.ts";

/** A JSON text, and whether JSON.parse would lose any of it, which is known from how it was built. */
interface Sample {
  readonly text: string;
  readonly isLossy: boolean;
}

const EXACT = ['":"', '"\\":"', '"a :\\\\"', '"9007199254740993"', "null", "7", "1e300", "9007199254740992", "1.5"];
const ROUNDED = ["9007199254740993", "-9007199254740993", "9".repeat(400)];
const name = fc.constantFrom('"a"', '"b"', '"1"', '""', '"__proto__"', '"\\":"', '"\\\\"');
const space = fc.constantFrom("", " ", "\n", "\t", "\r");

const { sample } = fc.letrec<{ sample: Sample }>((tie) => ({
  sample: fc.oneof(
    { depthSize: "small" },
    { weight: 9, arbitrary: fc.constantFrom(...EXACT).map((text) => ({ text, isLossy: false })) },
    fc.constantFrom(...ROUNDED).map((text) => ({ text, isLossy: true })),
    { weight: 4, arbitrary: fc.array(tie("sample"), { maxLength: 3 }).map(arrayOf) },
    { weight: 9, arbitrary: fc.array(fc.tuple(name, space, tie("sample")), { maxLength: 3 }).map(objectOf) },
  ),
}));

test("parseJson: rejects exactly the texts with a duplicate member or a rounded integer", async () => {
  await fc.assert(
    fc.property(sample, ({ text, isLossy }) => {
      if (isLossy) {
        expect(() => parseJson(text)).toThrow(/twice|cannot be represented/);
      } else {
        expect(JSON.stringify(parseJson(text))).toBe(JSON.stringify(JSON.parse(text)));
      }
    }),
    { numRuns: 2_000 },
  );
});

function arrayOf(elements: readonly Sample[]): Sample {
  return { text: `[${elements.map(({ text }) => text)}]`, isLossy: elements.some(({ isLossy }) => isLossy) };
}

function objectOf(members: readonly (readonly [string, string, Sample])[]): Sample {
  const hasDuplicate = new Set(members.map(([key]) => key)).size < members.length;
  return {
    text: `{${members.map(([key, gap, { text }]) => `${key}${gap}:${text}`)}}`,
    isLossy: hasDuplicate || members.some(([, , { isLossy }]) => isLossy),
  };
}
