// The program of a helper process: it holds stores for the handles of one worker thread, and serves them like any other client.
import { assertNever, type ErrorCode, KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import type { Submitter } from "@kvorum/sdk";
import { HELPER_CALL_MS_MAX } from "../limits.ts";
import { findAddress } from "../sharing/holder-address.ts";
import { endLostFolders, holdFolder } from "../store/held-folders.ts";
import { assertSameStore, type StoreIdentity } from "../store/store-identity.ts";

/** How long a worker's helper process stays without a store, in ms, for a program that opens one per request. A new one takes about 100 ms. */
const HELPER_IDLE_MS = 2_000;

export type HelperCall =
  /** Repeated with the same id until the answer is not `pending`. `identity`: the store that a takeover must find. */
  | { readonly kind: "hold"; readonly id: number; readonly directory: string; readonly identity?: StoreIdentity }
  | { readonly kind: "release"; readonly id: number }
  /** The worker's Date while a test fakes it, or null. */
  | { readonly kind: "set_date"; readonly nowMs: number | null };

export type HoldAnswer =
  | { readonly kind: "pending"; readonly isLocked: boolean }
  /** Not reachable: the helper cannot listen on a socket, or cannot publish its address. */
  | { readonly kind: "held"; readonly isReachable: boolean }
  | ({ readonly kind: "failed"; readonly code: ErrorCode } & Pick<KvorumError, "message" | "remedy" | "details">);

interface Hold {
  /** Never rejects. */
  readonly ended: Promise<HoldAnswer>;
  isLocked: boolean;
  user?: Submitter;
}

const holds = new Map<number, Hold>();
let fakeNowMs: number | null = null;
let idleTimer: NodeJS.Timeout | undefined;

export async function answerCall(call: HelperCall): Promise<HoldAnswer | undefined> {
  realTime.clearTimeout(idleTimer);
  try {
    return await run(call);
  } finally {
    // The worker may be asleep, so the helper keeps this time itself.
    idleTimer = holds.size === 0 ? realTime.setTimeout(() => process.exit(), HELPER_IDLE_MS) : undefined;
  }
}

async function run(call: HelperCall): Promise<HoldAnswer | undefined> {
  switch (call.kind) {
    case "hold":
      return await awaitHold(call);
    case "release":
      holds.get(call.id)?.user?.close();
      holds.delete(call.id);
      return undefined;
    case "set_date":
      fakeNowMs = call.nowMs;
      return undefined;
    default:
      return assertNever(call);
  }
}

/** The worker is blocked until it has the answer, and a recovery may take any time. */
async function awaitHold(call: Extract<HelperCall, { kind: "hold" }>): Promise<HoldAnswer> {
  const hold = holds.getOrInsertComputed(call.id, () => beginHold(call));
  const timeout = new Promise<undefined>((resolve) => realTime.setTimeout(resolve, HELPER_CALL_MS_MAX, undefined));
  const answer = (await Promise.race([hold.ended, timeout])) ?? { kind: "pending", isLocked: hold.isLocked };
  if (answer.kind === "failed") {
    holds.delete(call.id);
  }
  return answer;
}

function beginHold({ directory, identity }: Extract<HelperCall, { kind: "hold" }>): Hold {
  const open = async (): Promise<HoldAnswer> => {
    endLostFolders();
    hold.user = await holdFolder(directory, {
      isTakeover: identity !== undefined,
      assertWanted: () => identity && assertSameStore(directory, identity),
      onOpening: () => {
        hold.isLocked = true;
      },
      wallNowMs: () => fakeNowMs ?? Date.now(),
    });
    const address = findAddress(directory);
    return { kind: "held", isReachable: typeof address === "object" && address.problem === undefined };
  };
  const ended = Promise.resolve()
    .then(open)
    .catch((thrown: unknown): HoldAnswer => {
      const { code, message, remedy, details } = KvorumError.from(thrown);
      return { kind: "failed", code, message, remedy, details };
    });
  const hold: Hold = { ended, isLocked: false };
  return hold;
}
