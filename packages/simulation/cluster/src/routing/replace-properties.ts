// Temporary changes to globals and prototypes.

/** Sets properties of `target` and restores them when `signal` is aborted. */
export function replaceProperties(
  target: object,
  values: Readonly<Record<string, unknown>>,
  signal: AbortSignal,
): void {
  for (const [name, value] of Object.entries(values)) {
    const original = Object.getOwnPropertyDescriptor(target, name);
    Object.defineProperty(target, name, { value, writable: true, configurable: true });
    signal.addEventListener("abort", () =>
      original === undefined ? Reflect.deleteProperty(target, name) : Object.defineProperty(target, name, original),
    );
  }
}
