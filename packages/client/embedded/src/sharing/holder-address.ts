// How a client finds the holder of a store: a file beside the lock, which only the holder's user can open.
//
// The socket itself is outside the store: fs.cp() refuses a directory with a socket, and a socket's path has about 100 bytes. Any user
// may connect to it, or take its name after the holder has ended, so each side proves with a secret that it has read the file.
import { randomFillSync, timingSafeEqual } from "node:crypto";
import { chmodSync, readFileSync, readlinkSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { codeOf } from "@kvorum/base";
import { isPermitted } from "@kvorum/runtime";
import { findFileId, writeToFile } from "@kvorum/storage";
import { SHARING_VERSION } from "../limits.ts";

/** Names the sockets of a holder or of a listener. */
export type SocketAddress = Pick<HolderAddress, "name" | "nameLengths">;

export interface HolderAddress {
  /** Every version of the file keeps this field, `pid` and `storeId`. */
  readonly version: number;
  readonly pid: number;
  /** The file is copied with an open store, and must not lead the copy's users to the original. */
  readonly storeId: string;
  /** Abstract sockets exist only within their network namespace. Empty where the system has none. */
  readonly network: string;
  readonly name: string;
  /** The lengths with which the holder listens on an abstract name. */
  readonly nameLengths: readonly number[];
  readonly clientSecret: string;
  readonly holderSecret: string;
  /** A client of 0.12.0 sends the message `listener` only if this is set. */
  readonly renewsLeases?: true;
  /** Why the holder does not listen. */
  readonly problem?: string | undefined;
}

/** The length of an abstract name is part of it. This is the longest that Bun accepts. */
const NAME_BYTES = 107;
const OWNER_MODE = 0o600;
const OTHERS_MODE = 0o077;
const NAME = /^[0-9a-f]{32}$/;

export function createAddress(directory: string): HolderAddress {
  return {
    version: SHARING_VERSION,
    pid: process.pid,
    storeId: findStoreId(directory) ?? "",
    network: readNetworkNamespace(),
    ...createSocketAddress(),
    renewsLeases: true,
    clientSecret: randomHex(),
    holderSecret: randomHex(),
  };
}

export function createSocketAddress(): SocketAddress {
  return { name: randomHex(), nameLengths: [NAME_BYTES] };
}

/** The name becomes part of a path. */
export function isSocketAddress({ name, nameLengths }: SocketAddress): boolean {
  return NAME.test(name) && Array.isArray(nameLengths);
}

/** A process that was killed leaves its socket's file. */
export function removeSocketFiles(address: SocketAddress): void {
  for (const path of socketPathsOf(address).filter((it) => it.startsWith("/"))) {
    rmSync(path, { force: true });
  }
}

/** The sockets that this runtime can use. macOS allows 104 bytes, of which its TMPDIR may take any number. */
export function socketPathsOf({ name, nameLengths }: SocketAddress, platform = process.platform): readonly string[] {
  if (platform === "linux") {
    return nameLengths.includes(NAME_BYTES) ? [`\0kvorum-${name}`.padEnd(NAME_BYTES, "-")] : [];
  }
  return [platform === "win32" ? `\\\\.\\pipe\\kvorum-${name}` : `/tmp/kvorum-${name}.sock`];
}

/** Precondition: this thread holds the lock. */
export function writeAddress(directory: string, address: HolderAddress): void {
  const previous = findAddress(directory);
  if (typeof previous === "object" && previous.version === SHARING_VERSION && previous.name !== address.name) {
    removeSocketFiles(previous);
  }
  removeAddress(directory);
  writeToFile(addressFileIn(directory), JSON.stringify(address), { flag: "wx", mode: OWNER_MODE });
}

/** Makes the file private again after a `chmod -R`. @returns whether other users could read it, on a file system that has modes */
export function restrictAddress(directory: string): boolean {
  const isExposed = (): boolean => (statSync(addressFileIn(directory)).mode & OTHERS_MODE) !== 0;
  if (process.platform === "win32" || !isExposed()) {
    return false;
  }
  try {
    chmodSync(addressFileIn(directory), OWNER_MODE);
  } catch {
    return false; // The mount has fixed modes, or the file is another user's and is replaced next.
  }
  return !isExposed();
}

/** Precondition: this thread holds the lock. */
export function removeAddress(directory: string): void {
  rmSync(addressFileIn(directory), { force: true });
}

/**
 * The holder may have ended since. The file is opened for writing, so that a read-only mount of the store gives no access to it.
 * @returns undefined if the file is missing, incomplete or a copy
 */
export function findAddress(directory: string): HolderAddress | "denied" | undefined {
  try {
    // The usual case, which is faster without an exception.
    if (statSync(addressFileIn(directory), { throwIfNoEntry: false }) === undefined) {
      return undefined;
    }
    const address: HolderAddress = JSON.parse(readFileSync(addressFileIn(directory), { encoding: "utf8", flag: "r+" }));
    const isValid = address.version !== SHARING_VERSION || isSocketAddress(address);
    return isValid && address.storeId === findStoreId(directory) ? address : undefined;
  } catch (error) {
    return codeOf(error) === "EACCES" || codeOf(error) === "EPERM" ? "denied" : undefined;
  }
}

/** The directory that the holder has locked. It changes when the store is replaced or emptied. */
export function lockedDirectoryOf(directory: string): string {
  return join(directory, "log");
}

export function findStoreId(directory: string): string | undefined {
  return findFileId(lockedDirectoryOf(directory));
}

export function readNetworkNamespace(): string {
  try {
    return process.platform === "linux" && mayUseSockets() ? readlinkSync("/proc/self/ns/net") : "";
  } catch {
    return "";
  }
}

/** Deno would ask for the permission in the terminal, also in a program that never shares its store. */
export function mayUseSockets(): boolean {
  return isPermitted({ name: "net" }) && isPermitted({ name: "read" }) && isPermitted({ name: "write" });
}

export function isSecret(received: Uint8Array, secret: string): boolean {
  return received.length === secret.length && timingSafeEqual(received, Buffer.from(secret));
}

/** 16 bytes. Not from randomBytes, which a seeded run replaces. */
export function randomHex(): string {
  return randomFillSync(Buffer.alloc(16)).toString("hex");
}

function addressFileIn(directory: string): string {
  return join(lockedDirectoryOf(directory), "holder", "address");
}
