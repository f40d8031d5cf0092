// The YAML of the bundled scenarios, in a chunk that is loaded on demand.
// The sampled scenarios are left out: they skip time, which the console cannot show.
const FILES = import.meta.glob<string>(
  ["../../../../../../scenarios/*.yaml", "!**/{hour-partition,day-of-traffic,last-week,write-capacity}.yaml"],
  {
    query: "?raw",
    import: "default",
    eager: true,
  },
);

export const LIBRARY: readonly string[] = Object.values(FILES);
