// Where an archive is kept. Objects are immutable, and a name may contain slashes.

export interface ObjectStore {
  /** For messages. */
  readonly location: string;
  list(): AsyncIterable<string>;
  /** Null if there is no such object. */
  get(name: string): Promise<Uint8Array | null>;
  /** Durable and complete when it resolves. An object of that name is left as it is. */
  create(name: string, bytes: Uint8Array): Promise<void>;
  /** Idempotent. */
  remove(name: string): Promise<void>;
}
