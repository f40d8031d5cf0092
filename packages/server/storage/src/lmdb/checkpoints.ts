// Writes the checkpoints of a state (docs/internals/adr/0010-compaction-needs-a-checkpoint.md).
//
// Normally the new checkpoint is written beside the old one. Without space for both, the state is frozen and flushed, and serves
// as its own checkpoint while the old one is replaced. So a disk needs space for two copies of the state, not three.
import { statSync } from "node:fs";
import { join } from "node:path";
import { isOutOfSpace, outOfSpace } from "@kvorum/replica";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { diskErrorFrom, isRefusedWrite } from "../disk/disk-error.ts";
import { DATA_FILE } from "./data-file.ts";
import type { StateDirectories } from "./state-directories.ts";
import type { StateEnvironment } from "./state-environment.ts";

export class Checkpoints {
  readonly #directories: StateDirectories;
  readonly #capacity: DirectoryCapacity;
  #sizeBytes: number;

  constructor(directories: StateDirectories, capacity: DirectoryCapacity) {
    this.#directories = directories;
    this.#capacity = capacity;
    this.#sizeBytes = this.#measure();
  }

  /** The space that removing the checkpoint would free. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /**
   * Makes the committed rows of `environment` the checkpoint, and `environment` the state.
   * @throws KvorumError disk_full — harmless: nothing has changed
   */
  async writeBeside(environment: StateEnvironment): Promise<void> {
    const { isHeld, usedBytes, directory } = environment;
    const noSpace = outOfSpace(`copy the state in ${directory}: not enough free space for ${usedBytes} bytes`);
    if ((isHeld && !environment.isFrozen) || !this.#capacity.fits(usedBytes)) {
      throw noSpace;
    }
    const checkpoint = await this.#directories.create("checkpoint").catch((error: unknown) => {
      throw isRefusedWrite(error) ? noSpace : error;
    });
    try {
      await environment.copyTo(checkpoint);
    } catch (error) {
      // Classify while the disk is still full. Then remove the partial copy, since the next start needs some space.
      const failure = diskErrorFrom(error, { attempt: "copy the state", directory });
      await this.#directories.remove(checkpoint);
      throw failure.code === "disk_full" ? noSpace : failure;
    }
    try {
      await this.#activate(directory, checkpoint);
    } catch (error) {
      if (!isRefusedWrite(error)) {
        throw error;
      }
      await this.#directories.remove(checkpoint);
      throw noSpace;
    }
  }

  /**
   * Makes `environment` the state and its own checkpoint, and removes the old checkpoint. It stays frozen until `restore`.
   * @throws KvorumError disk_full — harmless: nothing has changed
   */
  async giveUp(environment: StateEnvironment): Promise<void> {
    const noSpace = outOfSpace(`freeze the state in ${environment.directory}: not enough free space`);
    if (!environment.freeze()) {
      throw noSpace;
    }
    try {
      await this.#activate(environment.directory, environment.directory);
    } catch (error) {
      if (!isRefusedWrite(error)) {
        throw error;
      }
      environment.thaw();
      throw noSpace;
    }
  }

  /** Ends `giveUp`. Waits if another program has taken the space. @throws KvorumError disk_full — the store is closing */
  async restore(environment: StateEnvironment): Promise<void> {
    while (environment.isFrozen) {
      await this.#capacity.untilFits(environment.usedBytes);
      await this.writeBeside(environment).then(
        () => environment.thaw(),
        (error: unknown) => (isOutOfSpace(error) ? this.#capacity.untilNextPoll() : Promise.reject(error)),
      );
    }
  }

  /**
   * Without space for four copies the old checkpoint, or one of two damaged copies, is removed first. The old and a
   * received state then need only two.
   */
  async makeSpaceToReceive(old: StateEnvironment): Promise<void> {
    const { damaged } = this.#directories;
    if (!this.#capacity.fitsEasily(damaged.sizeBytes)) {
      await damaged.keepOne();
    }
    if (this.#sizeBytes > 0 && !this.#capacity.fitsEasily(2 * this.#sizeBytes)) {
      await this.giveUp(old).catch((error: unknown) => (isOutOfSpace(error) ? undefined : Promise.reject(error)));
    }
  }

  /** @throws KvorumError disk_full — the received state, or later its checkpoint, does not fit */
  checkSpaceToReceive(received: StateEnvironment, oldStateBytes: number): void {
    const { isHeld, usedBytes, directory } = received;
    if (isHeld || !this.#capacity.fits(this.#bytesForCheckpointOf(received, oldStateBytes))) {
      this.demandSpaceFor(received, oldStateBytes);
      throw outOfSpace(`receive a state in ${directory}: not enough free space after ${usedBytes} bytes`);
    }
  }

  /**
   * The disk counts as full until all that the failed attempt needed fits. With a smaller demand the replica would fetch the state
   * again and again, and keep its source's snapshot open.
   */
  demandSpaceFor(received: StateEnvironment, oldStateBytes: number): void {
    const { checkpointDirectory, stateDirectory } = this.#directories;
    // The old checkpoint is about to be restored, and the next attempt can remove it again.
    const givenUpBytes = checkpointDirectory === stateDirectory ? oldStateBytes : 0;
    const neededBytes = received.neededBytes + this.#bytesForCheckpointOf(received, oldStateBytes);
    this.#capacity.demand(Math.max(0, neededBytes - givenUpBytes));
  }

  /** What a received state's checkpoint needs beyond the space of the old files, which are removed before it is written. */
  #bytesForCheckpointOf({ usedBytes }: StateEnvironment, oldStateBytes: number): number {
    return Math.max(0, usedBytes - oldStateBytes - this.#sizeBytes - this.#directories.damaged.sizeBytes);
  }

  async #activate(state: string, checkpoint: string): Promise<void> {
    const { stateDirectory, checkpointDirectory: previous } = this.#directories;
    await this.#directories.replace({ checkpoint, ...(state === stateDirectory ? {} : { state }) });
    this.#sizeBytes = this.#measure();
    if (previous !== undefined && previous !== stateDirectory) {
      await this.#directories.remove(previous);
    }
  }

  #measure(): number {
    const { stateDirectory, checkpointDirectory = stateDirectory } = this.#directories;
    return checkpointDirectory === stateDirectory
      ? 0
      : (statSync(join(checkpointDirectory, DATA_FILE), { throwIfNoEntry: false })?.size ?? 0);
  }
}
