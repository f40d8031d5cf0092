import { expect, test } from "vitest";
import { COMMIT_LATE_MS, COMMITS_IN_FLIGHT_BYTES_MIN } from "../limits.ts";
import { CommitWindow } from "./commit-window.ts";

test("commit window: doubles per round of fast responses up to its limit, and halves per round of late ones", () => {
  const sizeBytes = COMMITS_IN_FLIGHT_BYTES_MIN / 8;
  const window = new CommitWindow();
  let inFlight = 0;
  const fill = (): void => {
    for (; window.hasSpace; inFlight++) {
      window.sent(sizeBytes);
    }
  };
  const afterRound = (tookMs: number): number => {
    for (let left = inFlight; left > 0; left--) {
      window.settled({ sizeBytes, tookMs });
      inFlight--;
      fill();
    }
    return inFlight;
  };
  fill();
  expect([200, 200, 200, 200].map(afterRound)).toEqual([16, 32, 64, 64]);
  expect([1, 2, 3, 4].map((times) => afterRound(times * COMMIT_LATE_MS))).toEqual([32, 16, 8, 8]);
});
