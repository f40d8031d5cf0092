// The file system of a data directory.
import { Ballast } from "./ballast.ts";
import { diskSpaceOf } from "./disk-space.ts";
import type { Volume } from "./volume.ts";

export function volumeOf(directory: string): Volume {
  const ballast = new Ballast(directory);
  return {
    name: directory,
    space: () => diskSpaceOf(directory),
    fillBallast: () => ballast.fill(),
    releaseBallast: (bytes) => ballast.release(bytes),
  };
}
