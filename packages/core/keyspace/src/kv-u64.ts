// Deno.KvU64: the 64-bit unsigned integer value type that sum, min and max operate on.
import { shareInstanceof } from "@kvorum/base";

const U64_MAX = 0xffff_ffff_ffff_ffffn;

/**
 * A frozen integer in 0..2^64-1. Only a top-level value is stored as a KvU64: nested in an object, it is not preserved.
 */
class KvU64 {
  readonly value: bigint;

  /**
   * @throws TypeError — not a bigint (Deno's message)
   * @throws RangeError — negative, or above 2^64 - 1 (Deno's messages)
   */
  constructor(value: bigint) {
    if (typeof value !== "bigint") {
      throw new TypeError(`Value must be a bigint: received ${typeof value}`);
    }
    if (value < 0n) {
      throw new RangeError(`Value must be a positive bigint: received ${value}`);
    }
    if (value > U64_MAX) {
      throw new RangeError("Value must fit in a 64-bit unsigned integer");
    }
    this.value = value;
    Object.freeze(this);
  }

  valueOf(): bigint {
    return this.value;
  }

  toString(): string {
    return this.value.toString();
  }

  get [Symbol.toStringTag](): string {
    return "Deno.KvU64";
  }
}

shareInstanceof(KvU64, "KvU64");
Reflect.set(KvU64.prototype, Symbol.for("Deno.privateCustomInspect"), function (this: KvU64): string {
  return `[Deno.KvU64: ${this.value}n]`;
});

/** Deno's own class where it exists, so that `instanceof Deno.KvU64` is true for values that were read. */
const RuntimeKvU64: typeof KvU64 = Reflect.get(globalThis as object, "Deno")?.KvU64 ?? KvU64;
interface RuntimeKvU64 extends KvU64 {}

export { RuntimeKvU64 as KvU64 };

/** Also true for an instance from another copy of this library, or from @deno/kv, whose class has no tag. */
export function isKvU64(value: unknown): value is KvU64 {
  const candidate = value as KvU64 | null | undefined;
  const isNamed =
    typeof value === "object" &&
    (candidate?.[Symbol.toStringTag] === "Deno.KvU64" || candidate?.constructor?.name === "_KvU64");
  return isNamed && typeof candidate?.value === "bigint";
}
