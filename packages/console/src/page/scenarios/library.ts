// The YAML of the bundled scenarios, in a chunk that is loaded on demand.
const FILES = import.meta.glob<string>("../../../../../scenarios/*.yaml", {
  query: "?raw",
  import: "default",
  eager: true,
});

export const LIBRARY: readonly string[] = Object.values(FILES);
