// Intentional differences between our API and Deno's.
import type { DifferenceGroup } from "../difference.ts";

export const API_DIFFERENCES: readonly DifferenceGroup[] = [
  {
    reason: "The SDK exposes the protocol's bounds on a sum (min, max, clamp); Deno and @deno/kv do not.",
    differences: [
      {
        case: "sum: a result outside min and max is refused",
        backends: ["deno", "hook", "hook-cluster", "reference", "connect-npm", "connect-deno"],
        seen: ["5", '"no refusal"', '"no refusal"', '"no refusal"'],
      },
      {
        case: "sum: with clamp a result outside becomes the bound",
        backends: ["deno", "hook", "hook-cluster", "reference", "connect-npm", "connect-deno"],
        seen: ["10", "-8", "10n", "-8n"],
      },
      {
        case: "sum: bounds are of the operand's kind",
        backends: ["deno", "hook", "hook-cluster", "reference", "connect-npm", "connect-deno"],
        seen: ['"no refusal"', '"no refusal"'],
      },
    ],
  },
  {
    reason: "An unserializable value throws a TypeError as in Deno, but its name is DataCloneError.",
    differences: [
      {
        case: "values: what cannot be cloned is refused",
        backends: ["embedded", "cluster"],
        seen: ['"DataCloneError"', '"DataCloneError"', '"DataCloneError"', '"DataCloneError"', "null"],
      },
      {
        case: "enqueue: what cannot be cloned is refused",
        backends: ["embedded", "cluster"],
        seen: ['"DataCloneError"', "true"],
      },
    ],
  },
  {
    reason: "keysIfUndelivered is limited to ten non-empty keys, as in the protocol; Deno's local store has no limit.",
    differences: [
      {
        case: "enqueue: ten keys keep what was not delivered, and any of them may be empty",
        backends: ["embedded", "cluster", "hook", "hook-cluster"],
        seen: [
          '"no refusal"',
          '"TypeError: Too many keysIfUndelivered (max 10)"',
          '"TypeError: key cannot be empty"',
          '"TypeError"',
        ],
      },
    ],
  },
];
