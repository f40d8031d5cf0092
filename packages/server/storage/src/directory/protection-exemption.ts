// Release 32358b2 listened on any address without TLS or tokens, and a node that is upgraded from it must keep starting. Its data
// directory is recognized by its format until the first start migrates it, and from then on by a marker file.
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { diskErrorFrom } from "../disk/disk-error.ts";
import { replaceFile } from "../disk/synced-file.ts";
import { type DataIdentity, hasFirstFormat } from "./data-identity.ts";

const MARKER_FILE = "protection-exemption";
const MARKER_TEXT =
  "This directory is from a release that did not require TLS and a root token, so its node starts without them.\n" +
  "The first start with both removes this file.\n";

/** Whether the node may listen beyond loopback without TLS and a root token. */
export function hasProtectionExemption(directory: string, identity: DataIdentity): boolean {
  return existsSync(join(directory, MARKER_FILE)) || hasFirstFormat(directory, identity);
}

/**
 * Call before the stores are opened, which changes the format.
 * @throws KvorumError disk_full, disk_failed
 */
export async function saveProtectionExemption(directory: string): Promise<void> {
  const marker = join(directory, MARKER_FILE);
  if (!existsSync(marker)) {
    await replaceFile(marker, MARKER_TEXT).catch((error: unknown) => {
      throw diskErrorFrom(error, { attempt: `write ${MARKER_FILE}`, directory });
    });
  }
}

export function removeProtectionExemption(directory: string): Promise<void> {
  return rm(join(directory, MARKER_FILE), { force: true });
}
