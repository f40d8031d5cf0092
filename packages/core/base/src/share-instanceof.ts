// A process can hold several copies of a class: `kvorum`, `@kvorum/sdk` and the preload of `kvorum dev` each bundle their own.

/**
 * Makes `instanceof type` true for the instances of every copy that is shared under `name`. Subclasses keep the ordinary check.
 * @param name must stay the same in every release, and cannot be `type.name`, which minifiers change
 */
export function shareInstanceof(type: new (...parameters: never[]) => object, name: string): void {
  const mark = Symbol.for(`kvorum.${name}`);
  // The mark is on the class, because the prototype of KvU64 must have exactly the keys that Deno's has.
  Object.defineProperty(type, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, candidate: unknown): boolean {
      if (this !== type) {
        return Function.prototype[Symbol.hasInstance].call(this, candidate);
      }
      return (
        typeof candidate === "object" &&
        candidate !== null &&
        Object.getPrototypeOf(candidate)?.constructor?.[mark] === true
      );
    },
  });
}
