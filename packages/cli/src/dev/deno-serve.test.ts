import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withoutDenoServe } from "./deno-serve.ts";

test.each([
  ["deno serve -A --port 3000 --parallel main.ts --port 1", "deno run -A main.ts --port 1", 3000],
  ["npx deno serve -RN --port=81 --preload a.ts main.tsx", "npx deno run -RN --preload a.ts main.tsx", 81],
  ["deno serve -c deno.json main.ts", "deno run --allow-net=127.0.0.1,0.0.0.0 -c deno.json main.ts", undefined],
  ["deno run -A main.ts serve", "deno run -A main.ts serve", undefined],
])("deno serve: %s runs as %s", (given, expected, port) => {
  const { words, serve } = withoutDenoServe(given.split(" "), "/");
  expect([words.join(" "), serve?.port]).toEqual([expected, port]);
});

test("deno serve: a task is found above the directory, in JSON with comments, and keeps its dependencies", () => {
  const folder = mkdtempSync(join(tmpdir(), "kvorum-task-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "src"));
  const start = `{ "command": "A=http://b deno serve -A --host 127.0.0.1 'my app.ts'", "dependencies": ["build"] }`;
  writeFileSync(
    join(folder, "deno.jsonc"),
    `\uFEFF{ // tasks\r\n"tasks": { "start": ${start}, /* */ "build": "true", } }`,
  );
  expect(withoutDenoServe(["deno", "task", "-q", "start", "x"], join(folder, "src"))).toEqual({
    words: [
      "deno",
      "task",
      "-q",
      "--cwd",
      folder,
      "--eval",
      `deno task "build" && A=http://b deno run -A 'my app.ts'`,
      "x",
    ],
    serve: { host: "127.0.0.1", port: undefined },
  });
  expect(withoutDenoServe(["deno", "task", "build"], folder)).toEqual({ words: ["deno", "task", "build"] });
});
