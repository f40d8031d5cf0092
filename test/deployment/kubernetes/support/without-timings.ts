// Two runs of the same seeds differ only in how long they took.

/** A document of `kvorum sim --json` without its wall times. */
export function withoutTimings(json: string): unknown {
  return JSON.parse(json, (name, value: unknown) => (name === "wallMs" ? undefined : value));
}
