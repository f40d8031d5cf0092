import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { addCompletionCommand } from "./completion.ts";

test("completion: a command that runs scenarios completes local files and library names", async () => {
  const directory = createTestDirectory();
  writeFileSync(join(directory, "lead-time.yaml"), "");
  const program = new Command("kvorum").addCommand(new Command("run").argument("<scenario...>"));
  addCompletionCommand(program, directory);
  const printed = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  await program.parseAsync(["complete", "--", "run", "lead"], { from: "user" });
  expect(printed.mock.calls.map(([line]) => String(line).trim())).toEqual(["lead-time.yaml", "leader-crash", ":4"]);
});
