// Checks that tests quoted in the documentation match their source.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const textOf = (path: string): string => readFileSync(fileURLToPath(new URL(path, import.meta.url)), "utf8");

test("quotes: docs/guides/test-your-application.md quotes testing.test.ts word for word", () => {
  const quoted = textOf("../../../docs/guides/test-your-application.md").match(/^test\("shop: .*?^}\);$/gms) ?? [];
  expect(quoted.length).toBeGreaterThan(1);
  for (const quote of quoted) {
    expect(textOf("testing.test.ts")).toContain(quote);
  }
});
