// Where an archive is kept. Objects are immutable, and a name may contain slashes.

export interface ObjectStore {
  /** For messages. */
  readonly location: string;
  /** Identifies the place in the nodes' status: the location, with its host or endpoint. */
  readonly destination: string;
  /** May leave out names that do not start with a version, such as `v2/`. */
  list(): AsyncIterable<string>;
  /** Null if there is no such object. */
  get(name: string): Promise<Uint8Array | null>;
  /** Durable and complete when it resolves. An object of that name has the same content, and may be kept. */
  create(name: string, bytes: Uint8Array): Promise<void>;
  /** Idempotent. */
  remove(name: string): Promise<void>;
}
