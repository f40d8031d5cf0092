// Fails the check if a library's declarations bring in those of a newer Node, which would let every API pass.
import fs from "node:fs";

export const rejected = [
  // @ts-expect-error Node 22
  fs.globSync,
  // @ts-expect-error Node 22
  new Set().union,
  // @ts-expect-error Node 22
  [].values().toArray,
  // @ts-expect-error Node 21
  new ArrayBuffer(0).transfer,
  // @ts-expect-error Node 23
  Promise.try,
];
