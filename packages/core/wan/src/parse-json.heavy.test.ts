import { expect, test } from "vitest";
import { z } from "zod";
import { JSON_VALUES_MAX } from "./limits.ts";
import { parseJson } from "./parse-json.ts";

function parse(value: unknown) {
  const counts = { checked: 0 };
  const name = z.unknown().refine((it) => ++counts.checked > 0 && typeof it === "string", "not a name");
  const schema = z.object({ rows: z.array(z.object({ name })) });
  try {
    return { ...parseJson(JSON.stringify(value), schema, (reason) => expect.fail(reason)), ...counts };
  } catch (error) {
    return { reason: (error as Error).message, ...counts };
  }
}

const rowsOf = (count: number, name: unknown) => Array.from({ length: count }, () => ({ name }));

test("parseJson: a long valid list is returned whole", () => {
  expect(parse({ rows: rowsOf(20_000, "a") })).toMatchObject({ rows: { length: 20_000 } });
});

test("parseJson: it stops soon after the first wrong element, and names it", () => {
  const { reason, checked } = parse({ rows: [...rowsOf(3_000, "a"), ...rowsOf(200_000, 1)] }) as {
    reason: string;
    checked: number;
  };
  expect(reason).toContain("rows[3000].name");
  expect(checked).toBeLessThan(10_000);
});

test("parseJson: too many values are refused before they are parsed", () => {
  expect(parse({ rows: Array(JSON_VALUES_MAX).fill(0) })).toEqual({
    reason: expect.stringContaining("more than"),
    checked: 0,
  });
});
