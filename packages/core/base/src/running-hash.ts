// An order-sensitive running hash, used to compare histories for equality. Two 32-bit multiply-xor chains: it detects
// accidental differences and is not cryptographic.

const PRIME_LOW = 0x01000193;
const PRIME_HIGH = 0x85ebca6b;
const HALF_DIGITS = 8;

export class RunningHash {
  #low = 0x811c9dc5;
  #high = 0x9747b28c;
  readonly #textHashes = new Map<string, number>();
  readonly #number = new Float64Array(1);
  readonly #numberHalves = new Uint32Array(this.#number.buffer);

  addNumber(value: number): void {
    this.#number[0] = value;
    this.#mix(this.#numberHalves[0] ?? 0);
    this.#mix(this.#numberHalves[1] ?? 0);
  }

  /** Hashes of strings are cached, since names and kinds recur. Keep unique strings short. */
  addText(text: string): void {
    this.#mix(this.#hashOf(text));
  }

  /** Sixteen hex digits. */
  toString(): string {
    return `${toHex(this.#high)}${toHex(this.#low)}`;
  }

  #mix(value: number): void {
    this.#low = Math.imul(this.#low ^ value, PRIME_LOW);
    this.#high = Math.imul(this.#high ^ (value >>> 15) ^ this.#low, PRIME_HIGH);
  }

  #hashOf(text: string): number {
    const known = this.#textHashes.get(text);
    if (known !== undefined) {
      return known;
    }
    let hash = 0;
    for (let i = 0; i < text.length; i++) {
      hash = Math.imul(hash ^ text.charCodeAt(i), PRIME_LOW);
    }
    this.#textHashes.set(text, hash);
    return hash;
  }
}

function toHex(value: number): string {
  return (value >>> 0).toString(16).padStart(HALF_DIGITS, "0");
}
