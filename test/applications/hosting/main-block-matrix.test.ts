// Whether an application's `import.meta.main` block runs, for each form. The oracle is main-block-releases.txt, which has what the releases
// did. To check a column, or to see the outcomes for a new row: KVORUM_RELEASE=0.9.0 KVORUM_CHECKOUT=DIR npx vitest run main-block-matrix
// @module-tag full
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { CELLS, runCell } from "./main-block-forms.ts";

const [header = [], ...rows] = readFileSync(new URL("main-block-releases.txt", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .map((line) => line.split(/ {2,}/));
const outcomesOf = (name: string) => rows.find(([first]) => first === name)?.slice(1) ?? [];
const release = process.env.KVORUM_RELEASE;

/**
 * 0.10.0 passed these by skipping the block. Their sources look like those of "module in app | app.fetch | private object | server",
 * which 0.9.0 passed by running it.
 */
const NOT_SKIPPED = {
  "module in app | app.fetch | late server | listener and server": "ran",
  "module in app | app.fetch | late server | exit": "failed",
  "module in app | store.fetch | exported client | listener and server": "ran",
};

if (release !== undefined) {
  test.for(CELLS)(`${release} did what is recorded: $name`, async (cell) => {
    expect((await runCell(cell)).outcome).toBe(outcomesOf(cell.name)[header.indexOf(release) - 1]);
  });
} else {
  test.for(CELLS)("without the setting, a form does what the last release that ran it did: $name", async (cell) => {
    const outcomes = outcomesOf(cell.name);
    expect(outcomes).toHaveLength(header.length - 1);
    const { outcome, blocks, starts, text } = await runCell(cell);
    // 0.8.0 ran no block at all. A gate that has failed in its block ever since must not begin to pass.
    const released = outcomes.slice(1).findLast((it) => it !== "failed") ?? "failed";
    expect(outcome, text).toBe(Reflect.get(NOT_SKIPPED, cell.name) ?? released);
    if (outcome === "failed" && released !== "failed") {
      expect(text).toContain("set importMetaMain to false");
    }
    const hasBlock = !cell.name.endsWith("| none");
    if (hasBlock && (blocks === 0 || cell.name.endsWith("| exit"))) {
      expect(text).toMatch(/import\.meta\.main block of app\.ts .*importMetaMain/);
    }
    expect(starts).toBe(1);
  });

  test.for(CELLS.filter(({ name }) => name.endsWith("| listener and server")))(
    "importMetaMain: true runs the block: $name",
    async (cell) => {
      const { text, ...result } = await runCell(cell, "importMetaMain: true");
      expect(result, text).toEqual({ outcome: "ran", blocks: 1, starts: 1 });
      expect(text).toContain('"queue-handler"');
      expect(text).not.toContain("import.meta.main");
    },
  );

  test.for(CELLS.filter(({ name }) => name.endsWith("| exit")))(
    "importMetaMain: false skips the block: $name",
    async (cell) => {
      const { outcome, blocks, starts, text } = await runCell(cell, "importMetaMain: false");
      const works = outcomesOf(cell.name).includes("skipped") || cell.name.includes("app.fetch | default export");
      expect([outcome, blocks, starts], text).toEqual([works ? "skipped" : "failed", 0, 1]);
      // Only the error for a missing server still names it.
      expect(text.includes("import.meta.main block of app.ts did not run")).toBe(!works);
    },
  );
}
