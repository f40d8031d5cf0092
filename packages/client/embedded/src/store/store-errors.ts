// The errors of a store's life cycle. Their messages include the remedy, because runtimes and test runners print only the message.
import { codeOf, type ErrorCode, KvorumError } from "@kvorum/base";

const ONE_NODE_TOPOLOGY = "{ extends: local, regions: [{ region: local, datacenters: [local-a] }] }";

export function errorWithRemedy(code: ErrorCode, found: string, remedy: string): KvorumError {
  return new KvorumError(code, `${found}; ${remedy}`, { remedy });
}

/** Any other error is returned as it is. */
export function explainDenial(path: string, error: KvorumError): KvorumError {
  const { code, message, cause, remedy } = error;
  const advice = `this user needs to read and write ${path}, and everything in it or in ${path}.kvorum`;
  return ["EACCES", "EPERM"].includes(String(codeOf(cause)))
    ? new KvorumError(code, `${message}; ${advice}`, { cause, remedy })
    : error;
}

/** @param cause the data_locked of the store's directory */
export function storeInUse(path: string, cause: KvorumError): KvorumError {
  const { details } = cause;
  const lines = [
    `${path} is in use by ${holderFrom(details)}`,
    "An embedded store serves one thread of one process at a time. Close it there first, or give each test file its own path.",
    "To serve the same data to all of them from one local node, stop them and run:",
    `  npx kvorum backup shared-kv.backup --embedded ${quoteForShell(path)}`,
    `  echo "${ONE_NODE_TOPOLOGY}" > shared-kv.yaml`,
    "  npx kvorum up --restore shared-kv.backup --topology shared-kv.yaml --data shared-kv --no-wan --detach",
    "Then set the two variables that it prints, and open the URL in DENO_KV_DEFAULT_PATH in place of the path.",
  ];
  const remedy = "close the store where it is open, or serve its data from a node with the commands in the message";
  return new KvorumError("data_locked", lines.join("\n"), { cause, details, remedy });
}

function holderFrom({ pid }: KvorumError["details"]): string {
  if (pid === undefined) {
    return "another thread, process or container";
  }
  return pid === process.pid ? "this process, from another thread or another copy of this library" : `process ${pid}`;
}

function quoteForShell(path: string): string {
  return process.platform === "win32" ? `"${path}"` : `'${path.replaceAll("'", "'\\''")}'`;
}
