// Property tests use a fixed seed, so that runs are reproducible. For another: KVORUM_SEED=2 npx vitest run …
import fc from "fast-check";

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.KVORUM_SEED ?? 1) });
