// A mutant: a known bug of replicated stores, reintroduced as a source edit. Production code is unaffected: the edit is
// applied at module load, and only when a test requests it (register.ts).

export interface SourceEdit {
  /** From the root of the repository. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

export interface Mutant {
  readonly name: string;
  /** The mistake, and where it was seen. */
  readonly pitfall: string;
  readonly edits: readonly SourceEdit[];
  /**
   * A scripted test file that fails, or a checker of the simulator that fails on some seed of the corpus. Name a checker only
   * if many seeds expose the bug: any change to the simulator redraws them all.
   */
  readonly killedBy: { readonly test: string } | { readonly checker: string; readonly isSequence?: true };
}

/** @throws Error — the text to replace does not occur exactly once in the source */
export function applyEdit(source: string, { file, find, replace }: SourceEdit): string {
  const parts = source.split(find);
  if (parts.length !== 2) {
    throw new Error(`${file} has ${parts.length - 1} times what a mutant replaces, instead of once: ${find}`);
  }
  return parts.join(replace);
}
