// The errors of a store's life cycle. Their messages include the remedy, because runtimes and test runners print only the message.
import { codeOf, type ErrorCode, KvorumError } from "@kvorum/base";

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

/** @param path as the program has named the store */
export function storeLost(path: string): KvorumError {
  const found = `${path} was deleted, moved or replaced while this handle had it open`;
  return errorWithRemedy("data_mismatch", found, "close the handle, and open the store again");
}
