// A minimal scenario, and the validation errors of its variants.
import { assert, KvorumError } from "@kvorum/base";
import { loadScenario } from "../loading/parse-scenario.ts";

/** Valid by itself; tests add invalid parts. */
export const MINIMAL = `name: minimal
duration: 10s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 10
    mix: { write: 100 }
    keys: { count: 10 }
`;

/** A scenario's validation errors, one per line; empty if it is valid. */
export function problemsOf(text: string): readonly string[] {
  try {
    loadScenario(text, "x.yaml");
  } catch (thrown) {
    const { code, message } = KvorumError.from(thrown);
    assert(code === "invalid_config", `a wrong scenario is invalid_config, found ${code}: ${message}`);
    return message.split("\n");
  }
  return [];
}
