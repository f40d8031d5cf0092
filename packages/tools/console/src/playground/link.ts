// Encodes a moment in a URL fragment: JSON, deflated, base64url. Decoded input is untrusted: see parse-moment.ts.
import { KvorumError } from "@kvorum/base";
import type { Moment } from "../protocol/channel.ts";
import type { ClusterInstance, TimeState } from "../protocol/update.ts";
import type { TimedAction } from "../protocol/user-action.ts";
import { FRAGMENT_CHARACTERS_MAX, MOMENT_BYTES_MAX } from "./limits.ts";

const PREFIX = "moment=";

/** The cluster's current state, or the target of a seek. @param acts all actions so far */
export function momentOf(
  { preset, topology, seed, settings }: ClusterInstance,
  { atMs, way }: TimeState,
  acts: readonly TimedAction[],
): Moment {
  return {
    topology: preset ?? topology,
    seed: seed ?? 0,
    ...(settings === undefined ? {} : { settings }),
    acts,
    atMs: way?.toMs ?? atMs,
  };
}

/** `moment=…`, without the #. @throws KvorumError invalid_argument — the recording is too long for a link */
export async function fragmentOf(moment: Moment): Promise<string> {
  const json = new Blob([JSON.stringify(moment)]);
  const bytes = await new Response(json.stream().pipeThrough(new CompressionStream("deflate-raw"))).bytes();
  const fragment = PREFIX + bytes.toBase64({ alphabet: "base64url", omitPadding: true });
  if (fragment.length > FRAGMENT_CHARACTERS_MAX || json.size > MOMENT_BYTES_MAX) {
    throw new KvorumError(
      "invalid_argument",
      "this session is too long for a link, so a reload loses its latest actions: rewind it, or press Reset",
    );
  }
  return fragment;
}

export function isMomentFragment(fragment: string): boolean {
  return fragment.startsWith(PREFIX);
}

/** Decodes a fragment, without validation. @throws KvorumError invalid_argument — truncated, corrupted or too large */
export async function valueOfFragment(fragment: string): Promise<unknown> {
  if (fragment.length > FRAGMENT_CHARACTERS_MAX) {
    throw new KvorumError(
      "invalid_argument",
      `the link is too long: ${fragment.length} characters, at most ${FRAGMENT_CHARACTERS_MAX}`,
    );
  }
  try {
    return JSON.parse(await inflate(Uint8Array.fromBase64(fragment.slice(PREFIX.length), { alphabet: "base64url" })));
  } catch (cause) {
    if (cause instanceof KvorumError) {
      throw cause;
    }
    throw new KvorumError("invalid_argument", "the link is invalid: it may have been truncated", {
      cause,
    });
  }
}

/** Stops at the size limit, since a few bytes can decompress to any size. */
async function inflate(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  const unfolded = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  const decoder = new TextDecoder("utf-8", { fatal: true });
  let text = "";
  let sizeBytes = 0;
  for await (const part of unfolded) {
    sizeBytes += part.length;
    if (sizeBytes > MOMENT_BYTES_MAX) {
      throw new KvorumError("invalid_argument", `the link decompresses to more than ${MOMENT_BYTES_MAX} bytes`);
    }
    text += decoder.decode(part, { stream: true });
  }
  return text + decoder.decode();
}
