import { expect, onTestFinished, test, vi } from "vitest";
import { LINE_WAIT_MS } from "./limits.ts";
import { SharedLines } from "./shared-lines.ts";

test("SharedLines: a line of all copies is printed once, others with their region, and each copy's in order", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const printed: string[] = [];
  const lines = new SharedLines(2, (label, { text }) => printed.push(`${label} ${text}`));
  for (const given of ["us start", "us 8000", "us ready", "eu start", "eu 8001", "eu ready", "us GET", "us GET"]) {
    const [region = "", text = ""] = given.split(" ");
    lines.add(region, { stream: "stdout", text });
  }
  vi.advanceTimersByTime(LINE_WAIT_MS);
  expect(printed).toEqual(["all start", "eu 8001", "us 8000", "all ready", "us GET", "us GET"]);
});
