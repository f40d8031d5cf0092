import { expect, test } from "vitest";
import { requireStartDate, startDateText } from "./start-date.ts";

test.for([
  "2028-02-29",
  "2028-02-29T00:00Z",
  "2028-02-29T00:00:00.000Z",
  "2028-02-29T05:30:00+05:30",
  "2028-02-29 00:00:00Z",
  "2028-02-29T05:30:00+0530",
  "2028-02-28 19:00:00 -0500",
  "2028-02-29 01:00:00+01",
])("start date: %s is the start of a leap day", (text) => {
  expect(startDateText.parse(text)).toBe(Date.UTC(2028, 1, 29));
});

test.for([
  "2027-02-29",
  "2028-02-29T00:00:00",
  "2028-02-29 00:00",
  "2028-02-29T25:00Z",
  "2028-02-29T00:00+5",
  "March 1, 2028",
  "1969-12-31",
  "9999-06-01",
  "",
  2028,
])("start date: %s is refused", (text) => {
  expect(startDateText.safeParse(text).error?.issues).toMatchObject([
    { message: expect.stringMatching(/^a start date is/) },
  ]);
});

test("start date: a simulated cluster that started at another date is refused", () => {
  expect(() => requireStartDate({ name: "leap", startAtMs: Date.UTC(2028, 1, 29) }, Date.UTC(2026, 0, 1))).toThrow(
    "this cluster started at 2026-01-01T00:00:00Z",
  );
});
