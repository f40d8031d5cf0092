import { Command } from "commander";
import { expect, test } from "vitest";
import { createTestContext } from "../../testing/test-context.ts";
import { createDataCommands } from "../data-commands.ts";
import { argumentsAt, formatPlace, INITIAL_DEFAULTS, withConsistency } from "./shell-defaults.ts";

const { context } = createTestContext();
const program = new Command("kvorum");
for (const command of createDataCommands(context)) {
  program.addCommand(command);
}

const place = { ...withConsistency(INITIAL_DEFAULTS, ["bounded", "500"]), region: "asia-southeast1", database: "shop" };
const at = (...words: readonly string[]): string => argumentsAt(place, { program, words, extra: ["--json"] }).join(" ");

test("argumentsAt: a command gets only the options that it supports", () => {
  const there = "--region asia-southeast1 --database shop";
  expect(at("get", '["a"]')).toBe(`get ${there} --consistency bounded --max-staleness 500ms --json ["a"]`);
  expect(at("set", '["a"]', "1")).toBe(`set ${there} --json ["a"] 1`);
  // A watch has no bounded level.
  expect(at("watch", '["a"]')).toBe(`watch ${there} --json ["a"]`);
  expect(at("database", "list")).toBe("database list --region asia-southeast1 --json");
  expect(at("nonsense", "x")).toBe("nonsense x");
});

test("argumentsAt: an explicit level overrides the shell's", () => {
  const words = at("get", '["a"]', "--consistency", "strong");
  expect(words).toBe('get --region asia-southeast1 --database shop --json ["a"] --consistency strong');
});

test("withConsistency: only bounded takes a bound, and requires it", () => {
  expect(formatPlace(place)).toBe("asia-southeast1 bounded 500 ms shop");
  expect(formatPlace(INITIAL_DEFAULTS)).toBe("strong");
  for (const words of [[], ["weak"], ["bounded"], ["bounded", "soon"], ["strong", "5"], ["bounded", "5", "6"]]) {
    expect(() => withConsistency(INITIAL_DEFAULTS, words)).toThrow(
      expect.objectContaining({ code: "invalid_argument" }),
    );
  }
});
