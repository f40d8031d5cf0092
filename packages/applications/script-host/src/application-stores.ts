// The stores that a script's application opens. One of them is its main store, which is the script's `kv`.
import { relative } from "node:path";
import { formatList } from "@kvorum/base";
import { databaseOf, type Store } from "@kvorum/host";
import type { Copy } from "./context.ts";
import { STORES_SHOWN_MAX } from "./limits.ts";

interface OpenedStore {
  readonly label: string;
  readonly isInMemory: boolean;
  /** A store in memory has one for each copy. */
  readonly databases: Set<string>;
}

const DEFAULT_LABEL = "the default store";
/** Of a default store that is opened when another has taken the default database. */
const DISPLACED_DATABASE = "default-store";

export class ApplicationStores {
  /** In the order in which they were opened. */
  readonly #stores = new Map<string, OpenedStore>();
  readonly #memoryStores = new Map<Copy | undefined, number>();
  readonly #memoryDatabases = new Set<string>();
  /** Chosen at its first use, so that the stores which are opened together are all known. */
  #main: OpenedStore | undefined;

  get isEmpty(): boolean {
    return this.#stores.size === 0;
  }

  /** A database of the main store; undefined until the application has opened one. */
  get mainDatabase(): string | undefined {
    return this.#chooseMain()?.databases.values().next().value;
  }

  /** Empty unless there are several. */
  get warnings(): readonly string[] {
    const labels = [...this.#stores.values()].map(({ label }) => label);
    const shown = labels.length > STORES_SHOWN_MAX ? [...labels.slice(0, STORES_SHOWN_MAX), "others"] : labels;
    return labels.length < 2
      ? []
      : [
          `The application opened ${labels.length} stores: ${formatList(shown)}. The script's \`kv\` is ${this.#chooseMain()?.label}; open another as the application does.`,
        ];
  }

  /**
   * @param name of a database within the store
   * @param isApplication whether the application opens it, and not the script. Slow, so it is called only for a new store
   * @returns the database of the store
   */
  open(store: Store, name: string, copy: Copy | undefined, isApplication: () => boolean): string {
    const own = databaseOf(store, name);
    const isInMemory = store.kind === "memory";
    if ((isInMemory || !this.#stores.has(own)) && !isApplication()) {
      return own;
    }
    const number = (this.#memoryStores.get(copy) ?? 0) + Number(isInMemory);
    this.#memoryStores.set(copy, number);
    const key = isInMemory ? `:memory: ${number}` : own;
    const opened = this.#stores.getOrInsertComputed(key, () => ({
      label: labelOf(store, name),
      isInMemory,
      databases: new Set(),
    }));
    const isDisplaced = own === "" && this.#main !== undefined && this.#main !== opened;
    const database = isDisplaced ? DISPLACED_DATABASE : own;
    opened.databases.add(database);
    if (isInMemory) {
      this.#memoryDatabases.add(database);
    }
    return database;
  }

  isMain(database: string): boolean {
    const isKnown = this.#main !== undefined || [...this.#stores.values()].some((it) => it.databases.has(database));
    return isKnown && this.#chooseMain()?.databases.has(database) === true;
  }

  /** Whether it is of a store in memory that the copies do not share. Call it at the store's first use. */
  isPrivate(database: string): boolean {
    return this.#memoryDatabases.has(database) && !this.isMain(database);
  }

  /** A store in memory beside another is usually a cache. */
  #chooseMain(): OpenedStore | undefined {
    const stores = this.#main === undefined ? [...this.#stores.values()] : [];
    this.#main ??= this.#stores.get("") ?? stores.find(({ isInMemory }) => !isInMemory) ?? stores[0];
    return this.#main;
  }
}

function labelOf(store: Store, name: string): string {
  const database = name === "" ? "" : `the database ${JSON.stringify(name)} of `;
  switch (store.kind) {
    case "default":
      return `${database}${DEFAULT_LABEL}`;
    case "memory":
      return `${database}":memory:"`;
    case "path":
      return `${database}${relative(process.cwd(), store.absolutePath)}`;
    case "url":
      // Credentials do not belong in a report.
      return `${database}${store.url.replace(/[^/]*@|\?.*/g, "")}`;
  }
}
