import { expect, test } from "vitest";
import type { Update } from "../protocol/update.ts";
import { answerText } from "./clients/answer-text.ts";
import { Model } from "./model.ts";
import { TOPOLOGY } from "./testing/staged-updates.ts";

test("model: the loss of the connection ends the actions in flight, and leaves a write's outcome unknown", () => {
  let publish = (_: readonly Update[]) => {};
  const model = new Model({
    send: () => {},
    listen: (onUpdates) => {
      publish = onUpdates;
      return () => {};
    },
  });
  const call = { client: "a", region: "us-east4", key: "greeting" } as const;
  const version = { value: "hello", versionstamp: "01", position: "01" };
  const outcome = { kind: "written", keyId: "greeting", version, datacentersDurable: 2 } as const;
  publish([
    { kind: "time", time: { atMs: 500, endMs: 500, speed: 1, isVirtual: false, traceHash: null } },
    { kind: "event", event: { kind: "acted", id: 1, atMs: 100, act: { kind: "set", ...call, value: "hello" } } },
    { kind: "event", event: { kind: "ended", id: 1, atMs: 120, tookMs: 20, outcome } },
    { kind: "event", event: { kind: "acted", id: 2, atMs: 200, act: { kind: "set", ...call, value: "hola" } } },
    { kind: "event", event: { kind: "acted", id: 3, atMs: 300, act: { kind: "get", ...call, consistency: "strong" } } },
  ]);
  const headlines = () => model.records.value.map((record) => answerText(record, model.history, TOPOLOGY).headline);
  expect(headlines()).toEqual(["Saved in 20 ms", "Saving…", "Reading…"]);

  publish([{ kind: "disconnected", connection: "lost" }]);
  expect(headlines()).toEqual(["Saved in 20 ms", "Outcome unknown after 300 ms", "Failed after 200 ms"]);
});
