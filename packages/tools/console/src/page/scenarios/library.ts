// The YAML of the bundled scenarios, in a chunk that is loaded on demand.
// A scaled scenario needs a cluster that was created for it.
const FILES = import.meta.glob<string>(
  ["../../../../../../scenarios/*.yaml", "!**/{hour-partition,day-of-traffic,write-capacity}.yaml"],
  {
    query: "?raw",
    import: "default",
    eager: true,
  },
);

export const LIBRARY: readonly string[] = Object.values(FILES);
