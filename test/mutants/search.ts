// `search.ts CHECKER`, with a mutant loaded: prints the first seed of the corpus that this checker fails, or nothing. The corpus test
// shows that the same seeds pass without the mutant.
import { checkerOf, drawRunPlan, run } from "@kvorum/simulator";
import { CATCH_UP, RUN_MINUTES_DEFAULT } from "@kvorum/simulator/limits";
import { CORPUS_SEED_MAX } from "../support/run-tool.ts";

const checker = process.argv[2];
// Only some seeds run the catch-up check.
const step = checker === "catch-up-rate" ? CATCH_UP.seeds : 1;
for (let seed = step; seed <= CORPUS_SEED_MAX; seed += step) {
  const result = await run(drawRunPlan({ seed, safetyMs: RUN_MINUTES_DEFAULT * 60_000 }));
  if (checkerOf(result) === checker || result.violations.some(({ judge }) => judge === checker)) {
    console.log(`seed ${seed}: ${checker}`);
    break;
  }
}
