// The directory `damaged`: a state and its checkpoint, neither of which could be used.
//
// Most of their rows may be intact, and no other replica may have them. So at least one of the two copies is kept until a
// complete state has replaced them.
import { existsSync, readdirSync, statSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { syncDirectory } from "@kvorum/runtime/platform";
import { DATA_FILE, isCutShort } from "./data-file.ts";

export class DamagedStates {
  readonly #path: string;

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, "damaged");
  }

  get sizeBytes(): number {
    return this.#copies().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  /** Moves a subdirectory of the data directory here, durably. Does nothing if it is missing. */
  async add(name: string): Promise<void> {
    const source = join(dirname(this.#path), name);
    if (existsSync(source)) {
      await mkdir(this.#path, { recursive: true });
      // The name is taken if an operator has copied the files back.
      await rm(join(this.#path, name), { recursive: true, force: true });
      await rename(source, join(this.#path, name));
      await syncDirectory(this.#path);
    }
  }

  /**
   * Removes all copies but the most useful one. That is the state unless its file is cut short: the checkpoint has
   * failed verification, while the state may only have been unflushed. Of files that are cut short, it is the longest.
   */
  async keepOne(): Promise<void> {
    const copies = this.#copies().toSorted((a, b) => b.sizeBytes - a.sizeBytes);
    const complete = copies.filter(({ name }) => !isCutShort(join(this.#path, name, DATA_FILE)));
    const kept = complete.find(({ name }) => name.startsWith("state")) ?? complete[0] ?? copies[0];
    for (const { name } of copies.filter((copy) => copy !== kept)) {
      await rm(join(this.#path, name), { recursive: true });
    }
  }

  /** Precondition: a complete state is durable. */
  removeAll(): Promise<void> {
    return rm(this.#path, { recursive: true, force: true });
  }

  #copies(): readonly { readonly name: string; readonly sizeBytes: number }[] {
    return (existsSync(this.#path) ? readdirSync(this.#path) : [])
      .filter((name) => existsSync(join(this.#path, name, DATA_FILE)))
      .map((name) => ({ name, sizeBytes: statSync(join(this.#path, name, DATA_FILE)).size }));
  }
}
