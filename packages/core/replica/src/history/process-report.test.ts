import { expect, test } from "vitest";
import { createHistory, decodeHistory, encodeHistory } from "./history.ts";

test.for([
  null,
  { epoch: 2, term: 3, index: 2 ** 47, checksum: 0xffffffff },
  { epoch: 0, term: 1, index: 1, checksum: null },
])("process report: it follows the history record that earlier releases read, with the commit %j", (commit) => {
  const stored = createHistory("0123456789ab", "committed");
  const told = {
    ...stored,
    report: {
      datacenter: "a",
      processId: 2 ** 48 - 1,
      sequence: 300,
      regionLeaseMs: 1500,
      reached: [5],
      duplicates: [7, 2 ** 40],
      commit,
    },
  };
  expect(decodeHistory(encodeHistory(told))).toEqual(told);
  expect(encodeHistory(told).slice(0, encodeHistory(stored).length)).toEqual(encodeHistory(stored));
});
