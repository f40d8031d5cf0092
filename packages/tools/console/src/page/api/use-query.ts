// The result of an API call as component state, optionally kept current by polling.
import { useEffect, useState } from "preact/hooks";
import type { ApiInput, ApiName, ApiOutput } from "../../protocol/api.ts";
import type { Failure } from "../../protocol/update.ts";
import { type ApiClient, failureOf } from "./api-client.ts";

const POLL_INTERVAL_MS = 1_000;
/** A slow call, such as the scan of a long queue, is followed by a pause this many times as long. */
const POLL_BACKOFF_FACTOR = 5;

export interface Query<Data> {
  /** The last result for this input, kept when a later poll fails. Undefined until the first one. */
  readonly data?: Data | undefined;
  readonly error?: Failure;
}

export interface QueryContext {
  readonly api: ApiClient;
  /** `paused`: the view is hidden. `offline`: the console or the cluster is unavailable, so every result is old. */
  readonly mode: "poll" | "once" | "paused" | "offline";
  /** Changing it repeats the call at once. */
  readonly revision?: number;
}

export function useQuery<Name extends ApiName>(
  { api, mode, revision }: QueryContext,
  name: Name,
  input: ApiInput<Name>,
): Query<ApiOutput<Name>> {
  const key = JSON.stringify([name, input]);
  const [state, setState] = useState<Query<ApiOutput<Name>> & { readonly key: string }>({ key });
  const isActive = mode === "poll" || mode === "once";
  useEffect(() => {
    const controller = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const load = async (): Promise<void> => {
      const startedAtMs = performance.now();
      const result = await api.call(name, input, controller.signal).then(
        (data) => ({ data }),
        (error: unknown) => ({ error: failureOf(error) }),
      );
      if (controller.signal.aborted) {
        return;
      }
      setState((last) => ({ key, data: last.key === key ? last.data : undefined, ...result }));
      if (mode === "poll") {
        const backoffMs = "data" in result ? POLL_BACKOFF_FACTOR * (performance.now() - startedAtMs) : 0;
        timer = setTimeout(load, Math.max(POLL_INTERVAL_MS, backoffMs));
      }
    };
    if (isActive) {
      void load(); // errors become state
    }
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [api, key, mode, revision]);
  if (state.key !== key) {
    return {};
  }
  // Nothing retries a paused call, so its error could be outdated.
  return isActive ? state : { data: state.data };
}

/** Stands in for a result that has not arrived. */
export function placeholderOf({ mode }: QueryContext): string {
  return mode === "offline" ? "Not loaded, since the cluster is unavailable." : "Loading…";
}
