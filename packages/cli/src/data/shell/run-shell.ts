// Feeds lines to a shell: from a terminal, with history, completion and Ctrl-C, or from a pipe.

import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { createInterface, type Interface } from "node:readline";
import { readUtf8Lines } from "../../input/read-utf8.ts";
import { SHELL_HISTORY_LINES_MAX } from "../../limits.ts";
import type { Shell } from "./shell.ts";

/** Resolves when standard input ends, with whether every line succeeded. */
export async function runPiped(shell: Shell): Promise<boolean> {
  const never = new AbortController().signal;
  let isOk = true;
  for await (const line of readUtf8Lines(process.stdin, "standard input")) {
    const end = await shell.run(line, never);
    if (end === "exit") {
      break;
    }
    isOk &&= end === "ok";
  }
  return (await shell.end()) === "ok" && isOk;
}

/** Resolves at Ctrl-D or .exit. */
export async function runInteractive(shell: Shell): Promise<void> {
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    history: readHistory(),
    historySize: SHELL_HISTORY_LINES_MAX,
    removeHistoryDuplicates: true,
    completer: (line: string, done: (error: null, result: [string[], string]) => void) => {
      void shell.complete(line).then(([candidates, replaced]) => done(null, [[...candidates], replaced]));
    },
  });
  let history: readonly string[] | null = null;
  lines.on("history", (newest: string[]) => {
    history = [...newest];
  });
  try {
    await readLines(shell, lines);
  } finally {
    lines.close();
    if (history !== null) {
      await writeHistory(history);
    }
  }
}

async function readLines(shell: Shell, lines: Interface): Promise<void> {
  let running: AbortController | null = null;
  lines.on("SIGINT", () => {
    if (running === null) {
      // Whatever was typed is dropped.
      lines.write(null, { ctrl: true, name: "e" });
      lines.write(null, { ctrl: true, name: "u" });
      shell.takeUnfinished();
      lines.setPrompt(shell.prompt);
      lines.prompt();
    } else {
      running.abort();
      // Long-running commands listen for this signal.
      process.emit("SIGINT");
    }
  });
  lines.setPrompt(shell.prompt);
  lines.prompt();
  for await (const line of lines) {
    const controller = new AbortController();
    running = controller;
    const cancelled = new Promise<"ok">((resolve) => controller.signal.addEventListener("abort", () => resolve("ok")));
    const end = await Promise.race([shell.run(line, controller.signal), cancelled]);
    running = null;
    if (end === "exit") {
      return;
    }
    if (controller.signal.aborted) {
      process.stdout.write("\n");
    }
    lines.setPrompt(shell.prompt);
    lines.prompt();
  }
  process.stdout.write("\n");
}

/** KVORUM_HISTORY names another file. */
function historyFile(): string {
  return process.env.KVORUM_HISTORY ?? join(homedir(), ".kvorum_history");
}

function readHistory(): string[] {
  try {
    const lines = readFileSync(historyFile(), "utf8").split("\n");
    return lines.filter((line) => line !== "").slice(0, SHELL_HISTORY_LINES_MAX);
  } catch {
    // History is optional: the file may not exist yet, or be unreadable.
    return [];
  }
}

async function writeHistory(lines: readonly string[]): Promise<void> {
  try {
    await writeFile(historyFile(), `${lines.slice(0, SHELL_HISTORY_LINES_MAX).join("\n")}\n`, { mode: 0o600 });
  } catch {
    // As above: the history is a convenience.
  }
}
