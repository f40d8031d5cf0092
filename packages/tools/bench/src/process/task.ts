// What a child process may be asked to measure, and what it answers.

import type { EchoRates } from "../baselines/echo-client.ts";
import type { Rate } from "../closed-loop.ts";

interface Windows {
  readonly levels: readonly number[];
  readonly warmupMs: number;
  readonly windowMs: number;
}

export type Task =
  | { readonly kind: "fdatasync"; readonly directory: string; readonly windowMs: number }
  | ({ readonly kind: "lmdb_puts"; readonly directory: string } & Windows)
  /** Keeps serving after it has responded. */
  | { readonly kind: "echo_server" }
  /** The same. */
  | { readonly kind: "reference_server"; readonly directory: string; readonly protocol: "http1" | "http2" }
  | ({ readonly kind: "echo"; readonly address: string } & Windows)
  /** Opens the existing embedded store in the directory. */
  | { readonly kind: "open_store"; readonly directory: string };

/** The answer to each kind of task. */
export interface TaskResults {
  readonly fdatasync: Rate;
  readonly lmdb_puts: readonly Rate[];
  /** host:port */
  readonly echo_server: string;
  /** The URL that a Deno program opens. */
  readonly reference_server: string;
  readonly echo: EchoRates;
  /** Until the first read was answered, in ms. */
  readonly open_store: number;
}
