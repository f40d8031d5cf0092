// Which modules of an application run their `import.meta.main` block. The scenario's `importMetaMain` says it. Without that setting,
// the blocks run for a script that needs the application's server, and the report names each block that did not run.
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { formatList, KvorumError } from "@kvorum/base";
import { callsAppFetch, mentionsServer, providesFetch, withoutComments } from "./fetch-usage.ts";
import { canAddLoadHook } from "./load-hooks.ts";
import { IS_DENO } from "./module-hooks.ts";

/** A module that the script's `application` imports itself. */
interface NamedModule {
  readonly specifier: string;
  readonly url: string;
  readonly file: string;
}

/** Not an assignment. */
const MAIN_FLAG = /\bimport\.meta\.main\b(?!\s*[?|]*=[^=])/g;
const NO_BLOCK_WARNING =
  "importMetaMain is true, but no block ran: no module that `application` imports itself uses import.meta.main.";

export class MainBlocks {
  readonly #scriptFiles: () => readonly string[];
  /** Those in which `import.meta.main` is true. */
  readonly #mainUrls = new Set<string>();
  /** By the path of its module: whether a block runs. */
  readonly #runsByFile = new Map<string, boolean>();
  #setting: boolean | undefined;
  /** Whether `application` resolves to an object with a `fetch` of its own. `expected`: the sources suggest so. */
  #ownFetch: "unknown" | "expected" | "found" = "unknown";

  /** @param scriptFiles the script and its own imports */
  constructor(scriptFiles: () => readonly string[]) {
    this.#scriptFiles = scriptFiles;
  }

  /** Any other script needs only the exports, so the application must not run the commands of its block, or stay in a server's loop. */
  get needsServer(): boolean {
    return this.#setting === true || (this.#ownFetch !== "expected" && this.#callsAppFetch());
  }

  /** A skipped block may start a queue listener or store data, without which a gate covers less than its author expects. */
  get warnings(): readonly string[] {
    if (this.#setting !== undefined) {
      return this.#setting && this.#runsByFile.size === 0 ? [NO_BLOCK_WARNING] : [];
    }
    const ran = this.#findBlocks(true);
    return [
      this.skippedNote && `The ${this.skippedNote}, or to false to confirm that it is not needed.`,
      ran &&
        this.#ownFetch === "found" &&
        `The ${ran} ran, although the script calls an exported handler; set importMetaMain to false to skip it, or to true to confirm that it is needed.`,
    ].filter((warning) => typeof warning === "string");
  }

  /** For an error that a skipped block may have caused. */
  get skippedNote(): string | undefined {
    const skipped = this.#findBlocks(false);
    return skipped && `${skipped} did not run; set importMetaMain to true to run it`;
  }

  /** For an error that a block may have caused, which the scenario did not ask for. */
  get ranNote(): string | undefined {
    const ran = this.#setting === undefined ? this.#findBlocks(true) : undefined;
    return ran && `the ${ran} was enabled; set importMetaMain to false to skip it`;
  }

  /** Takes the scenario's `importMetaMain`. @throws KvorumError invalid_config — this Node cannot set the flag */
  configure(setting: boolean | undefined): void {
    if (setting === true && !IS_DENO && !canAddLoadHook()) {
      const message = `importMetaMain is true, but Node ${process.versions.node} cannot set import.meta.main`;
      throw new KvorumError("invalid_config", `${message}; use Node 22.22.3+, 24.11.1+ or 25.1+`);
    }
    this.#setting = setting;
  }

  /** Call it before the module is loaded. @param application the source of that function */
  add(application: string, { specifier, url, file }: NamedModule): void {
    const source = readFileSync(file, "utf8");
    if (this.#ownFetch === "unknown" && providesFetch(application, { specifier, source })) {
      this.#ownFetch = "expected";
    }
    // Of several modules, only one that starts a server is a main module. Another may have a command there, such as one that seeds data.
    const mayBeMain = application.match(/\bimport\s*\(/g)?.length === 1 || mentionsServer(source);
    const runs = source.search(MAIN_FLAG) >= 0 && (this.#setting ?? (mayBeMain && this.needsServer));
    if (runs) {
      this.#mainUrls.add(url);
    }
    if (withoutComments(source).search(MAIN_FLAG) >= 0) {
      this.#runsByFile.set(file, runs);
    }
  }

  /** The `application` has resolved to an object with a `fetch` of its own. */
  noteOwnFetch(): void {
    this.#ownFetch = this.#ownFetch === "unknown" ? "found" : this.#ownFetch;
  }

  /** No runtime lets a hook set `import.meta`. The padding keeps the columns. */
  findRewrite(url: string): ((source: string) => string) | undefined {
    return this.#mainUrls.has(url)
      ? (source) => source.replace(MAIN_FLAG, (flag) => "true".padEnd(flag.length))
      : undefined;
  }

  #callsAppFetch(): boolean {
    return this.#scriptFiles().some((file) => callsAppFetch(readFileSync(file, "utf8")));
  }

  #findBlocks(runs: boolean): string | undefined {
    const names = [...this.#runsByFile].filter(([, each]) => each === runs).map(([file]) => basename(file));
    return names.length === 0 ? undefined : `import.meta.main block of ${formatList(names)}`;
  }
}
