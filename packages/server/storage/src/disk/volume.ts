// A file system as full-disk handling sees it: a real one, or a memory disk.

export interface DiskSpace {
  /** Infinite if the file system does not report it; then only a rejected write reveals a full disk. */
  readonly freeBytes: number;
  /** The disk counts as full below this much free space. */
  readonly marginBytes: number;
}

export interface Volume {
  /** For error messages. */
  readonly name: string;
  space(): DiskSpace;
  /** Reserves space for writes that must succeed on a full disk. @returns whether all of it is reserved */
  fillBallast(): boolean;
  /** @returns whether the ballast had that many bytes to free */
  releaseBallast(bytes: number): boolean;
}
