import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { escapeControls, shellWord } from "./user-text.ts";

test("escapeControls: terminal escapes become text, and lines and tabs stay", () => {
  expect(escapeControls("a\u001b]0;x\u0007\u009b2J\rb\tc\r\nd\n")).toBe(
    "a\\u001b]0;x\\u0007\\u009b2J\\u000db\tc\r\nd\n",
  );
  expect(JSON.parse(escapeControls(JSON.stringify("\u009b\u007f")))).toBe("\u009b\u007f");
});

test("shellWord: a shell reads each word back as it was", ({ skip }) => {
  skip(process.platform === "win32", "needs a POSIX shell");
  const words = ["plain.yaml", "my plan (v2).yaml", "it's", "$HOME `id` *", "", "~", "a\nb"];
  const output = execFileSync("sh", ["-c", `printf '%s|' ${words.map(shellWord).join(" ")}`], { encoding: "utf8" });
  expect(output.split("|").slice(0, -1)).toEqual(words);
  expect(shellWord("plain.yaml")).toBe("plain.yaml");
});
