// Property tests use a fixed seed, so that runs are reproducible. The nightly run sets another each time. KVORUM_SEED
// would not do for that: it also configures nodes, and reduces other tests to a single seed.
import * as fc from "fast-check";

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.PROPERTY_SEED ?? 1) });
