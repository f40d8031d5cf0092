// Rewrites the parts of console.log's notation that are not JavaScript, such as `Map(1) { 'a' => 1 }`, as expressions.
import { KvorumError } from "@kvorum/base";

/** The source of a pattern for the literals in which brackets, blanks and quotes have no meaning. */
export const STRING_OR_REGEXP: string = [
  ...['"', "'", "`"].map((quote) => String.raw`${quote}(?:[^${quote}\\]|\\[^])*${quote}`),
  String.raw`/(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+/`,
].join("|");

const TOKEN = new RegExp(
  [
    `(?<literal>${STRING_OR_REGEXP})(?<colon>:)?`,
    String.raw`(?<abbreviation>\.\.\. \d+ more \w+|\[(?:Object|Array|Map|Set|\w+Array|Circular \*\d+)\]|<ref \*\d+>)`,
    String.raw`(?<date>(?:[+-]\d\d)?\d{4}-\d\d-\d\dT[\d:.]+Z|Invalid Date)`,
    String.raw`(?:KvU64 \[Deno\.KvU64\]|Deno\.KvU64) \{\s*value: (?<u64>\d+n)\s*\}`,
    String.raw`ArrayBuffer \{\s*\[Uint8Contents\]: <(?<hex>[\da-f ]*)>,\s*\[?byteLength\]?: \d+\s*\}`,
    String.raw`<(?<holes>\d{1,4}) empty items?>,?`,
    String.raw`\[(?<box>String|Number|Boolean|BigInt): `,
    String.raw`\b(?<collection>Map|Set|\w+Array)\(\d+\) *[[{](?<empty>\s*[\]}])?`,
    String.raw`=>|[[\]{},]`,
  ].join("|"),
  "g",
);

/** The brackets around a Map's entries, each of which becomes an array. */
const MAP_START = "new Map([[";
const MAP_END = "]])";

/**
 * Text that is JavaScript already stays as it is. A collection's printed size is ignored, so that its members can be edited.
 * @throws KvorumError invalid_argument — the text has a mark of omitted content
 */
export function inspectNotationToJavaScript(text: string): string {
  /** For each open bracket, the text that closes it; undefined if that is the bracket as written. */
  const ends: (string | undefined)[] = [];
  const open = (start: string, end?: string): string => {
    ends.push(end);
    return start;
  };
  return text.replace(TOKEN, (token, ...rest) => {
    const groups: Partial<Record<string, string>> = rest.at(-1);
    const { literal, colon, abbreviation, box, collection, empty } = groups;
    if (abbreviation !== undefined) {
      throw new KvorumError("invalid_argument", `the value is abbreviated at "${abbreviation}", so a part is missing`, {
        remedy: "print the whole value with --json, and use its `value` field",
      });
    }
    if (colon !== undefined && literal?.startsWith("`")) {
      // A name that contains both kinds of quotes.
      return `[${literal}]:`;
    }
    if (box !== undefined) {
      return open("new Object(", ")");
    }
    if (collection !== undefined && empty !== undefined) {
      return `new ${collection}([])`;
    }
    if (collection !== undefined) {
      return collection === "Map" ? open(MAP_START, MAP_END) : open(`new ${collection}([`, "])");
    }
    switch (token) {
      case "[":
      case "{":
        return open(token);
      case "]":
      case "}":
        return ends.pop() ?? token;
      case ",":
        return ends.at(-1) === MAP_END ? "],[" : token;
      case "=>":
        return ends.at(-1) === MAP_END ? "," : token;
      default:
        return leafToJavaScript(groups) ?? token;
    }
  });
}

function leafToJavaScript({ date, u64, hex, holes }: Partial<Record<string, string>>): string | undefined {
  if (date !== undefined) {
    return date === "Invalid Date" ? "new Date(NaN)" : `new Date("${date}")`;
  }
  if (hex !== undefined) {
    return `new ArrayBuffer([${[...Buffer.from(hex.replaceAll(" ", ""), "hex")]}])`;
  }
  return holes === undefined ? u64 && `new KvU64(${u64})` : ",".repeat(Number(holes));
}
