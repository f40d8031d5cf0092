import { expect, test } from "vitest";
import type { Event } from "../../protocol/update.ts";
import { versionOf, writeRecord } from "../testing/action-records.ts";
import { tracesOf } from "./write-traces.ts";

const WRITE = writeRecord(versionOf("2", { index: 2 }), 12);

function published(atMs: number, title: string): Event {
  return { kind: "trace", id: WRITE.id, atMs, spaceTime: { title, sentence: "", places: [], steps: [], arrows: [] } };
}

test("traces: of two traces of a write, the later one is used", () => {
  const events = [published(100, "as far as it got"), published(200, "everywhere")];
  const [trace] = tracesOf({ records: [WRITE], lost: [] }, events);
  expect(trace).toMatchObject({ spaceTime: { title: "everywhere" }, label: "saved" });
});
