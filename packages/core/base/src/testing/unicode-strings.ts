// Well-formed Unicode strings for property tests. fast-check's unit "binary" builds a map of all 1.1 million code points,
// which takes a second and slows every later garbage collection, and 94% of what it draws is four bytes long in UTF-8.
import * as fc from "fast-check";

/** One range for each length in UTF-8, split at the surrogates, and the byte order mark, which decoders may drop. */
const CODE_POINT_RANGES: readonly fc.IntegerConstraints[] = [
  { min: 0, max: 0x7f },
  { min: 0x80, max: 0x7ff },
  { min: 0x800, max: 0xd7ff },
  { min: 0xe000, max: 0xffff },
  { min: 0x1_0000, max: 0x10_ffff },
  { min: 0xfeff, max: 0xfeff },
];

// Given the inverse of the mapping, fast-check also draws its troublesome strings, such as "__proto__".
const characters = fc.oneof(...CODE_POINT_RANGES.map((range) => fc.integer(range))).map(
  (codePoint) => String.fromCodePoint(codePoint),
  (character) => {
    const [first, ...others] = String(character);
    return others.length === 0 ? (first?.codePointAt(0) ?? -1) : -1;
  },
);

/** Lengths are in code points. */
export function unicodeStrings(constraints: { readonly maxLength?: number } = {}): fc.Arbitrary<string> {
  return fc.string({ ...constraints, unit: characters });
}
