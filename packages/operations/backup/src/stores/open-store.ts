// Opens the destination that a user has named.
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { findStats } from "@kvorum/runtime/files";
import { openDirectoryStore } from "./directory-store.ts";
import type { ObjectStore } from "./object-store.ts";

const S3 = /^s3:\/\//i;

/** False for a backup file. */
export function isArchiveLocation(startDirectory: string, location: string): boolean {
  return S3.test(location) || findStats(resolve(startDirectory, location))?.isDirectory() === true;
}

/** @throws KvorumError invalid_argument — another kind of URL, or a file */
export async function openStore(startDirectory: string, location: string, signal: AbortSignal): Promise<ObjectStore> {
  if (S3.test(location)) {
    const { S3Store } = await import("./s3-store.ts");
    return await S3Store.open(location, signal);
  }
  const path = resolve(startDirectory, location);
  if (/^(?:\w\w+:\/|$)/.test(location) || findStats(path)?.isDirectory() === false) {
    throw new KvorumError(
      "invalid_argument",
      `an archive is s3://BUCKET/PREFIX or a directory, found ${JSON.stringify(location)}`,
    );
  }
  return openDirectoryStore(path);
}
