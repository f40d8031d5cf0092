// Tracks the subdirectories that hold the applied state and its durable copy.
//
//   state-<n>       the LMDB environment in use, not flushed: a power failure may tear it
//   checkpoint-<n>  a flushed copy of it; the log is compacted only up to this copy
//   state.json      names the current ones, replaced atomically; any others are crash leftovers
//
// Torn writes cannot be detected in the file, so state.json records the boot in which the state was last known good.
// After an unclean shutdown and a reboot, the checkpoint replaces the state.
import { constants, copyFile, mkdir, readdir, readFile, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { assert, isError, KvorumError } from "@kvorum/base";
import { isThisBoot, readBootId, syncDirectory } from "@kvorum/runtime/platform";
import { replaceFile, syncFile } from "../disk/synced-file.ts";

const POINTER_FILE = "state.json";
const DATA_FILE = "data.mdb";
const FORMAT_VERSION = 1;
const NO_BOOT = "none";
const FOLDER_NAME = /^(state|checkpoint)-(\d+)$/;

interface StatePointer {
  /** The name of the active directory. */
  readonly state: string;
  /** The name of the checkpoint directory; null until the first checkpoint. */
  readonly checkpoint: string | null;
  readonly bootId: string | null;
}

/** How the state was found. */
export type StateOrigin =
  /** As it was left. */
  | "kept"
  /** The directory is new, so the state is empty. */
  | "created"
  /** It could not be trusted: taken back to its checkpoint. */
  | "restored"
  /** It could not be trusted, and there was no checkpoint: empty. */
  | "lost";

/** How the previous process ended: flushed and closed, killed during this boot, or neither. */
export type FolderEnd = "closed" | "killed" | "unknown";

export class StateFolders {
  readonly #directory: string;
  readonly origin: StateOrigin;
  #pointer: StatePointer;
  /** The next directory number. Invariant: above every number in use. */
  #nextNumber: number;

  private constructor(directory: string, origin: StateOrigin, pointer: StatePointer) {
    this.#directory = directory;
    this.origin = origin;
    this.#pointer = pointer;
    this.#nextNumber = Math.max(numberOf(pointer.state), numberOf(pointer.checkpoint)) + 1;
  }

  /**
   * Finds or creates the state in a data directory that this process has locked, and removes crash leftovers.
   * @throws KvorumError data_corrupt — state.json is damaged
   */
  static async open(directory: string, lastEnd: FolderEnd): Promise<StateFolders> {
    const found = await readPointer(directory);
    const origin = originOf(found, lastEnd);
    const pointer = await preparePointer(directory, found, origin);
    if (found === undefined || pointerText(found) !== pointerText(pointer)) {
      await replaceFile(join(directory, POINTER_FILE), pointerText(pointer));
    }
    const folders = new StateFolders(directory, origin, pointer);
    await folders.#removeLeftovers();
    return folders;
  }

  /** The directory of the active LMDB environment. */
  get stateDirectory(): string {
    return join(this.#directory, this.#pointer.state);
  }

  /** The checkpoint directory; undefined until the first checkpoint. */
  get checkpointDirectory(): string | undefined {
    return this.#pointer.checkpoint === null ? undefined : join(this.#directory, this.#pointer.checkpoint);
  }

  /** Creates an empty directory for a state or checkpoint. It takes effect only after `replace`. */
  async create(kind: "state" | "checkpoint"): Promise<string> {
    const path = join(this.#directory, `${kind}-${this.#nextNumber}`);
    this.#nextNumber += 1;
    await rm(path, { recursive: true, force: true });
    await mkdir(path);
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
    await replaceFile(join(this.#directory, POINTER_FILE), pointerText(pointer));
    this.#pointer = pointer;
  }

  /** Removes an inactive directory whose environment is closed. */
  async remove(path: string): Promise<void> {
    assert(path !== this.stateDirectory && path !== this.checkpointDirectory, `${path} is in use`);
    await rm(path, { recursive: true, force: true });
  }

  async #removeLeftovers(): Promise<void> {
    for (const name of await readdir(this.#directory)) {
      if (FOLDER_NAME.test(name) && name !== this.#pointer.state && name !== this.#pointer.checkpoint) {
        await rm(join(this.#directory, name), { recursive: true, force: true });
      }
    }
  }
}

function originOf(found: StatePointer | undefined, lastEnd: FolderEnd): StateOrigin {
  if (found === undefined) {
    return "created";
  }
  if (lastEnd === "closed" || (lastEnd === "killed" && isThisBoot(found.bootId))) {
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
  if (found !== undefined && origin === "kept") {
    return isThisBoot(found.bootId) ? found : { ...found, bootId };
  }
  if (found !== undefined) {
    // The state that is not trusted goes first: a full disk has no space for two. Without a boot it stays distrusted after a crash here.
    await replaceFile(join(directory, POINTER_FILE), pointerText({ ...found, bootId: NO_BOOT }));
    await rm(join(directory, found.state), { recursive: true, force: true });
  }
  const checkpoint = found?.checkpoint ?? null;
  const number = found === undefined ? 0 : Math.max(numberOf(found.state), numberOf(checkpoint)) + 1;
  const state = `state-${number}`;
  await rm(join(directory, state), { recursive: true, force: true });
  await mkdir(join(directory, state));
  if (checkpoint !== null) {
    const target = join(directory, state, DATA_FILE);
    await copyFile(join(directory, checkpoint, DATA_FILE), target, constants.COPYFILE_FICLONE);
  }
  return { state, checkpoint, bootId };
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
    if (isError(error) && "code" in error && error.code === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/** @throws KvorumError data_corrupt — no pointer of this format */
function parsePointer(path: string, text: string): StatePointer {
  let fields: unknown;
  try {
    fields = JSON.parse(text);
  } catch (error) {
    throw new KvorumError("data_corrupt", `${path} is no JSON: ${text}`, { cause: error });
  }
  if (!isPointer(fields)) {
    throw new KvorumError("data_corrupt", `${path} does not name a state of format ${FORMAT_VERSION}: ${text}`);
  }
  return { state: fields.state, checkpoint: fields.checkpoint, bootId: fields.bootId };
}

function isPointer(fields: unknown): fields is StatePointer {
  return (
    typeof fields === "object" &&
    fields !== null &&
    "formatVersion" in fields &&
    fields.formatVersion === FORMAT_VERSION &&
    "state" in fields &&
    isFolderName(fields.state) &&
    "checkpoint" in fields &&
    (fields.checkpoint === null || isFolderName(fields.checkpoint)) &&
    "bootId" in fields &&
    (fields.bootId === null || typeof fields.bootId === "string")
  );
}

function isFolderName(name: unknown): name is string {
  return typeof name === "string" && FOLDER_NAME.test(name);
}

function pointerText(pointer: StatePointer): string {
  return `${JSON.stringify({ formatVersion: FORMAT_VERSION, ...pointer })}\n`;
}

function numberOf(name: string | null): number {
  return Number(FOLDER_NAME.exec(name ?? "")?.[2] ?? 0);
}
