// The error for a script or an application that does not load.
import { stripVTControlCharacters } from "node:util";
import { codeOf, KvorumError } from "@kvorum/base";
import { callSiteOfStack } from "@kvorum/sdk";
import { describeException } from "./describe-exception.ts";
import { exceptionText } from "./task.ts";

const EARLY_CALL =
  'a module reads or writes while it is imported, before the cluster exists; load it with application: () => import("./db.ts"), or move those calls into a function';

/** The errors of resolving, compiling and linking, which precede the evaluation of the imported modules. */
const UNLINKED =
  /cannot import|only Deno can import|Transform failed|does not provide an export|Cannot find (?:module|package)/;

/**
 * Its details name the runtime if the error may depend on it, and say whether another runtime would start the code a second time.
 * @param hasStarted whether modules are known to have run
 */
export function loadFailure(attempt: string, thrown: unknown, hasStarted = false): KvorumError {
  const reason = stripVTControlCharacters(thrown instanceof Error ? thrown.message : String(thrown));
  const isEarly = codeOf(thrown) === "cluster_not_found";
  // An invalid scenario names its field, and a failed import its line.
  const hasPlace =
    (thrown instanceof KvorumError && thrown.code === "invalid_config") || /\.[cm]?[jt]sx?:\d/.test(reason);
  const place = hasPlace ? null : describeException(thrown).place;
  const dependsOnRuntime =
    [TypeError, SyntaxError, ReferenceError].some((kind) => thrown instanceof kind) ||
    /^ERR_(?!ASSERTION)/.test(String(codeOf(thrown))) ||
    /cannot import|Transform failed/.test(reason);
  const synchronousFrames = String(Object(thrown).stack).replace(/^\s+at async .*/gm, "");
  const wasEvaluated = hasStarted || !(UNLINKED.test(reason) || callSiteOfStack(synchronousFrames).frames.length === 0);
  return new KvorumError(
    "invalid_config",
    `${attempt}: ${exceptionText({ place, text: isEarly ? EARLY_CALL : reason })}`,
    {
      details: dependsOnRuntime ? { runtime: "deno" in process.versions ? "deno" : "node", wasEvaluated } : {},
      cause: thrown instanceof Error ? thrown.cause : undefined,
    },
  );
}
