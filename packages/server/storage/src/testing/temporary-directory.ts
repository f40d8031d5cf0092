// A temporary directory, removed when its test ends.
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface TemporaryDirectory extends AsyncDisposable {
  readonly path: string;
}

export function createTemporaryDirectory(): Promise<TemporaryDirectory> {
  return mkdtempDisposable(join(tmpdir(), "kvorum-storage-"));
}
