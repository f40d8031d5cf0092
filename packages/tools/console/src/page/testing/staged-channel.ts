// A channel without a cluster, whose updates come from a test.
import type { Channel, Command } from "../../protocol/channel.ts";
import type { Update } from "../../protocol/update.ts";

export class StagedChannel implements Channel {
  /** The commands that the page sent, in order. */
  readonly commands: Command[] = [];
  readonly #published: Update[] = [];
  readonly #listeners = new Set<(updates: readonly Update[]) => void>();

  tell(...updates: readonly Update[]): void {
    this.#published.push(...updates);
    for (const onUpdates of this.#listeners) {
      onUpdates(updates);
    }
  }

  send(command: Command): void {
    this.commands.push(command);
  }

  listen(onUpdates: (updates: readonly Update[]) => void): () => void {
    this.#listeners.add(onUpdates);
    onUpdates(this.#published);
    return () => void this.#listeners.delete(onUpdates);
  }
}
