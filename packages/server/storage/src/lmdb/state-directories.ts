// Tracks the subdirectories that hold the applied state and its durable copy.
//
//   state-<n>       the LMDB environment in use, not flushed: a power failure may tear it
//   checkpoint-<n>  a flushed copy of it; the log is compacted only up to this copy
//   state.json      names the current ones, replaced atomically; any others are crash leftovers
//   incomplete      an empty file, while the state may lack entries that it once had (StateStore.isIncomplete)
//   damaged         a state and its checkpoint that were both corrupt (damaged-states.ts)
//
// Torn writes cannot be detected in the file, so state.json records the boot and the volume in which the state was last
// known good. After an unclean shutdown with a change of either, or after corruption was found, the checkpoint replaces the state.
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { constants, copyFile, mkdir, readdir, readFile, rm, unlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { assert, codeOf, KvorumError } from "@kvorum/base";
import { isThisBoot, readBootId, readVolumeId, syncDirectory } from "@kvorum/runtime/platform";
import { diskErrorFrom } from "../disk/disk-error.ts";
import { trackFile } from "../disk/file-id.ts";
import { type AssertHeld, replaceFile, syncFile } from "../disk/synced-file.ts";
import { DamagedStates } from "./damaged-states.ts";
import { DATA_FILE, isCutShort } from "./data-file.ts";

export const POINTER_FILE = "state.json";
/** An empty file in the directory of a state that failed a checksum. */
const CORRUPT_FILE = "corrupt";
const INCOMPLETE_FILE = "incomplete";
const FORMAT_VERSION = 1;
const NO_BOOT = "none";
const DIRECTORY_NAME = /^(state|checkpoint)-(\d+)$/;

interface StatePointer {
  /** The name of the active directory. */
  readonly state: string;
  /** The name of the checkpoint directory; null until the first checkpoint. The state's own while that is frozen. */
  readonly checkpoint: string | null;
  readonly bootId: string | null;
  /** Absent in the files of release 0.1.0 and earlier. */
  readonly volumeId?: string | undefined;
}

/** The origin of the state at open. */
export type StateOrigin =
  /** Unchanged since it was last used. */
  | "kept"
  /** The directory is new, so the state is empty. */
  | "created"
  /** The state could not be trusted, and was rolled back to its checkpoint. */
  | "restored"
  /** The state could not be trusted and had no intact checkpoint, so it is empty. */
  | "lost";

/** How the previous process ended: flushed and closed, killed during this boot, or neither. */
export type DirectoryEnd = "closed" | "killed" | "unknown";

/** Reads all rows of the environment in a directory. */
type IsIntact = (directory: string) => Promise<boolean>;

/** Makes the next open replace the state in this directory. Never throws: at worst the corruption is found again. */
export function markCorrupt(stateDirectory: string): void {
  try {
    writeFileSync(join(stateDirectory, CORRUPT_FILE), "");
  } catch {
    // The disk is full or read-only.
  }
}

/** The kind, `state` or `checkpoint`, of each subdirectory that has a data file. */
export async function findStateFiles(directory: string): Promise<readonly string[]> {
  return (await readdir(directory))
    .filter((name) => existsSync(join(directory, name, DATA_FILE)))
    .flatMap((name) => DIRECTORY_NAME.exec(name)?.[1] ?? []);
}

export class StateDirectories {
  readonly #directory: string;
  readonly origin: StateOrigin;
  readonly damaged: DamagedStates;
  readonly assertHeld: AssertHeld | undefined;
  #pointer: StatePointer;
  /** The next directory number. Invariant: above every number in use. */
  #nextNumber: number;
  #isStateFileInPlace = (): boolean => true;

  private constructor(directory: string, origin: StateOrigin, pointer: StatePointer, assertHeld?: AssertHeld) {
    this.assertHeld = assertHeld;
    this.#directory = directory;
    this.origin = origin;
    this.damaged = new DamagedStates(directory);
    this.#pointer = pointer;
    this.#nextNumber = Math.max(numberOf(pointer.state), numberOf(pointer.checkpoint)) + 1;
  }

  /**
   * Finds or creates the state in a data directory that this process has locked, and removes crash leftovers.
   * @throws KvorumError data_corrupt — state.json is damaged
   */
  static async open(
    directory: string,
    lastEnd: DirectoryEnd,
    isIntact: IsIntact,
    assertHeld?: AssertHeld,
  ): Promise<StateDirectories> {
    const stored = await readPointer(directory);
    await removeReplacedDamage(directory, stored?.checkpoint ?? null, isIntact);
    const isCorrupt = stored !== undefined && isKnownCorrupt(directory, stored, lastEnd);
    const found = stored && (await withUsableCheckpoint(directory, stored, isCorrupt ? isIntact : null));
    const origin = originOf(directory, found, isCorrupt ? "unknown" : lastEnd);
    if (origin === "restored" || origin === "lost") {
      // Replacing the pointer flushes the directory.
      await writeFile(join(directory, INCOMPLETE_FILE), "");
    }
    const pointer = await preparePointer(directory, found, origin);
    if (found === undefined || pointerText(found) !== pointerText(pointer)) {
      await replaceFile(join(directory, POINTER_FILE), pointerText(pointer));
    }
    await removeOthers(directory, pointer);
    return new StateDirectories(directory, origin, pointer, assertHeld);
  }

  /** The directory of the active LMDB environment. */
  get stateDirectory(): string {
    return join(this.#directory, this.#pointer.state);
  }

  /** The checkpoint directory; undefined until the first checkpoint. */
  get checkpointDirectory(): string | undefined {
    return this.#pointer.checkpoint === null ? undefined : join(this.#directory, this.#pointer.checkpoint);
  }

  /** Precondition: the active environment is open. */
  trackStateFile(): void {
    this.#isStateFileInPlace = trackFile(join(this.stateDirectory, DATA_FILE));
  }

  isStateFileInPlace(): boolean {
    return this.#isStateFileInPlace();
  }

  get isIncomplete(): boolean {
    return existsSync(join(this.#directory, INCOMPLETE_FILE));
  }

  /** Needs no flush: a power failure rolls the state back unless the lock has left the same directory, which happens later. */
  setIncomplete(isIncomplete: boolean): void {
    const path = join(this.#directory, INCOMPLETE_FILE);
    try {
      this.assertHeld?.();
      if (isIncomplete) {
        writeFileSync(path, "");
      } else {
        rmSync(path, { force: true });
      }
    } catch (error) {
      throw diskErrorFrom(error, { attempt: "mark the state as complete or incomplete", directory: this.#directory });
    }
  }

  /** Creates an empty directory for a state or checkpoint. It takes effect only after `replace`. */
  async create(kind: "state" | "checkpoint"): Promise<string> {
    const path = join(this.#directory, `${kind}-${this.#nextNumber}`);
    this.#nextNumber += 1;
    await this.remove(path);
    this.assertHeld?.();
    mkdirSync(path);
    return path;
  }

  /**
   * Atomically activates flushed directories as the checkpoint and, optionally, the state. The old ones are not
   * removed.
   */
  async replace(change: { readonly state?: string; readonly checkpoint: string }): Promise<void> {
    await flushData(change.checkpoint);
    if (change.state !== undefined) {
      await flushData(change.state);
    }
    const pointer = {
      ...this.#pointer,
      checkpoint: basename(change.checkpoint),
      ...(change.state === undefined ? {} : { state: basename(change.state) }),
    };
    await replaceFile(join(this.#directory, POINTER_FILE), pointerText(pointer), this.assertHeld);
    this.#pointer = pointer;
    if (change.state !== undefined) {
      this.trackStateFile();
    }
  }

  /** Removes an inactive directory whose environment is closed. */
  async remove(path: string): Promise<void> {
    assert(path !== this.stateDirectory && path !== this.checkpointDirectory, `${path} is in use`);
    this.assertHeld?.();
    // Only this file takes long to free. If it cannot be removed, rmSync reports why.
    await unlink(join(path, DATA_FILE)).catch(() => undefined);
    this.assertHeld?.();
    rmSync(path, { recursive: true, force: true });
  }
}

/** Completes a repair that ended between installing a state and removing the damaged ones, whose space the start may need. */
async function removeReplacedDamage(directory: string, checkpoint: string | null, isIntact: IsIntact): Promise<void> {
  const damaged = new DamagedStates(directory);
  if (checkpoint !== null && damaged.sizeBytes > 0 && (await isIntact(join(directory, checkpoint)))) {
    await damaged.removeAll();
  }
}

/** Whether the state failed a checksum, or the file that the start would use is cut short. */
function isKnownCorrupt(directory: string, stored: StatePointer, lastEnd: DirectoryEnd): boolean {
  const used = originOf(directory, stored, lastEnd) === "kept" ? stored.state : stored.checkpoint;
  return (
    existsSync(join(directory, stored.state, CORRUPT_FILE)) ||
    (used !== null && isCutShort(join(directory, used, DATA_FILE)))
  );
}

/**
 * Returns a pointer whose checkpoint, if any, is separate from the state.
 * @param isIntact for a corrupt state. If its checkpoint is corrupt too, both are set aside.
 */
async function withUsableCheckpoint(
  directory: string,
  found: StatePointer,
  isIntact: IsIntact | null,
): Promise<StatePointer> {
  const { state, checkpoint } = found;
  const save = async (pointer: StatePointer): Promise<StatePointer> => {
    await replaceFile(join(directory, POINTER_FILE), pointerText(pointer));
    return pointer;
  };
  if (isIntact !== null && (checkpoint === null || !(await isIntact(join(directory, checkpoint))))) {
    // Without a checkpoint the log is complete, and nothing needs to be kept. The pointer changes last, or a crash would
    // make leftovers of both directories.
    for (const name of checkpoint === null ? [] : [checkpoint, state]) {
      await new DamagedStates(directory).add(name);
    }
    return await save({ ...found, checkpoint: null, bootId: NO_BOOT });
  }
  if (checkpoint !== state) {
    return found;
  }
  // The process ended while the state was frozen.
  const copy = `checkpoint-${numberOf(state) + 1}`;
  await removeOthers(directory, found);
  await copyData(join(directory, state), join(directory, copy));
  await flushData(join(directory, copy));
  return await save({ ...found, checkpoint: copy });
}

async function removeOthers(directory: string, { state, checkpoint }: StatePointer): Promise<void> {
  for (const name of await readdir(directory)) {
    if (DIRECTORY_NAME.test(name) && name !== state && name !== checkpoint) {
      await rm(join(directory, name), { recursive: true, force: true });
    }
  }
}

async function copyData(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  await copyFile(join(from, DATA_FILE), join(to, DATA_FILE), constants.COPYFILE_FICLONE);
}

function originOf(directory: string, found: StatePointer | undefined, lastEnd: DirectoryEnd): StateOrigin {
  if (found === undefined) {
    return "created";
  }
  const isSameVolume = found.volumeId === undefined || found.volumeId === readVolumeId(directory);
  const isCached = lastEnd === "killed" && isThisBoot(found.bootId) && isSameVolume;
  if (found.bootId !== NO_BOOT && (lastEnd === "closed" || isCached)) {
    return "kept";
  }
  return found.checkpoint === null ? "lost" : "restored";
}

/** Returns a pointer to a state directory that exists and can be trusted. */
async function preparePointer(
  directory: string,
  found: StatePointer | undefined,
  origin: StateOrigin,
): Promise<StatePointer> {
  const bootId = readBootId();
  const volumeId = readVolumeId(directory);
  if (found !== undefined && origin === "kept") {
    return { ...found, bootId: isThisBoot(found.bootId) ? found.bootId : bootId, volumeId };
  }
  if (found !== undefined) {
    // Remove the untrusted state first: a full disk has no space for two. Clearing the boot id keeps it untrusted after
    // a crash here.
    await replaceFile(join(directory, POINTER_FILE), pointerText({ ...found, bootId: NO_BOOT }));
    await rm(join(directory, found.state), { recursive: true, force: true });
  }
  const checkpoint = found?.checkpoint ?? null;
  const number = found === undefined ? 0 : Math.max(numberOf(found.state), numberOf(checkpoint)) + 1;
  const state = `state-${number}`;
  await rm(join(directory, state), { recursive: true, force: true });
  await mkdir(join(directory, state));
  if (checkpoint !== null) {
    await copyData(join(directory, checkpoint), join(directory, state));
  }
  return { state, checkpoint, bootId, volumeId };
}

async function flushData(directory: string): Promise<void> {
  await syncFile(join(directory, DATA_FILE));
  await syncDirectory(directory);
}

async function readPointer(directory: string): Promise<StatePointer | undefined> {
  const path = join(directory, POINTER_FILE);
  try {
    return parsePointer(path, await readFile(path, "utf8"));
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/** @throws KvorumError data_corrupt — not a valid pointer of this format */
function parsePointer(path: string, text: string): StatePointer {
  let fields: unknown;
  try {
    fields = JSON.parse(text);
  } catch (error) {
    throw new KvorumError("data_corrupt", `${path} is not JSON: ${text}`, { cause: error });
  }
  if (!isPointer(fields)) {
    throw new KvorumError("data_corrupt", `${path} does not name a state of format ${FORMAT_VERSION}: ${text}`);
  }
  return { state: fields.state, checkpoint: fields.checkpoint, bootId: fields.bootId, volumeId: fields.volumeId };
}

function isPointer(fields: unknown): fields is StatePointer {
  return (
    typeof fields === "object" &&
    fields !== null &&
    "formatVersion" in fields &&
    fields.formatVersion === FORMAT_VERSION &&
    "state" in fields &&
    isDirectoryName(fields.state) &&
    "checkpoint" in fields &&
    (fields.checkpoint === null || isDirectoryName(fields.checkpoint)) &&
    "bootId" in fields &&
    (fields.bootId === null || typeof fields.bootId === "string")
  );
}

function isDirectoryName(name: unknown): name is string {
  return typeof name === "string" && DIRECTORY_NAME.test(name);
}

function pointerText(pointer: StatePointer): string {
  return `${JSON.stringify({ formatVersion: FORMAT_VERSION, ...pointer })}\n`;
}

function numberOf(name: string | null): number {
  return Number(DIRECTORY_NAME.exec(name ?? "")?.[2] ?? 0);
}
