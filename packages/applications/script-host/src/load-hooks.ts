// Whether a synchronous load hook can be used together with tsx.

/** The first release of each line on which tsx has such hooks itself. Before, one would reject the CommonJS modules that tsx passes on. */
const FIRST_VERSIONS: Readonly<Record<number, string>> = { 22: "22.22.3", 24: "24.11.1", 25: "25.1.0" };
const FIRST_VERSION_OF_ALL = "26.0.0";

export function canAddLoadHook(version: string = process.versions.node): boolean {
  const first = FIRST_VERSIONS[Number.parseInt(version, 10)] ?? FIRST_VERSION_OF_ALL;
  return sortable(version) >= sortable(first);
}

/** localeCompare could do without, but loading a collator would slow the start of every command. */
function sortable(version: string): string {
  return version.replaceAll(/\d+/g, (digits) => digits.padStart(4, "0"));
}
