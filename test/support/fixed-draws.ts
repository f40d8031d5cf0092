// Property tests draw the same in every run, so that a change is checked and not luck. Other draws: KVORUM_SEED=2 npx vitest run …
import fc from "fast-check";

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.KVORUM_SEED ?? 1) });
