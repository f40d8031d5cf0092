import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { sinkFrom } from "./sink.ts";

function seen(isTTY: boolean, columns: number, rows: number): object {
  const sink = sinkFrom(Object.assign(new PassThrough(), { isTTY, columns, rows }));
  return { columns: sink.columns, rows: sink.rows };
}

test("sinkFrom: uses the terminal's reported size, or a default width if it has none", () => {
  expect(seen(true, 40, 12)).toEqual({ columns: 40, rows: 12 });
  expect(seen(true, 0, 0)).toEqual({ columns: 100, rows: undefined });
  expect(seen(false, 40, 12)).toEqual({ columns: 100, rows: undefined });
});

test("sinkFrom: a writer can wait for a slow reader", async () => {
  const pipe = new PassThrough({ highWaterMark: 1 });
  const sink = sinkFrom(Object.assign(pipe, { isTTY: false, columns: 0, rows: 0 }));
  sink.write("much");
  let hasCaughtUp = false;
  const caughtUp = sink.caughtUp?.().then(() => {
    hasCaughtUp = true;
  });
  await new Promise((resolve) => setImmediate(resolve));
  expect(hasCaughtUp).toBe(false);
  pipe.resume();
  await caughtUp;
});

test.for([true, false])(
  "sinkFrom: control characters are shown as text, except a terminal's colors (TTY: %s)",
  (isTTY) => {
    const stream = Object.assign(new PassThrough({ encoding: "utf8" }), { isTTY, columns: 80, rows: 24 });
    sinkFrom(stream).write("\u001b[31mred\u001b[39m \u001b]0;title\u0007\u001b[8m\n", { before: "\r" });
    const red = isTTY ? "\u001b[31mred\u001b[39m" : "\\u001b[31mred\\u001b[39m";
    expect(stream.read()).toBe(`\r${red} \\u001b]0;title\\u0007\\u001b[8m\n`);
  },
);
