// Reads a JavaScript literal as typed JSON (json-form.ts). acorn parses it, and only the nodes that denote data are
// accepted: nothing is evaluated.
import { isDeepStrictEqual } from "node:util";
import { KvorumError } from "@kvorum/base";
import { type Expression, type Literal, type NewExpression, type Node, type ObjectExpression, parse } from "acorn";
import { decodeJsonValue, encodeJsonValue, excerpt, findForm, type Json, parseJson } from "../typed-json/index.ts";

const CONSTANTS = new Map([undefined, Number.NaN, Number.POSITIVE_INFINITY].map((value) => [`${value}`, value]));
const NUMBER_ARRAYS = [Uint8Array, Uint8ClampedArray, Uint16Array, Uint32Array, Int8Array, Int16Array, Int32Array];
const TYPED_ARRAYS = [...NUMBER_ARRAYS, Float32Array, Float64Array, BigInt64Array, BigUint64Array];

/**
 * @throws SyntaxError — not JavaScript, or more than data
 * @throws KvorumError invalid_argument — a number would be changed, or a member dropped
 */
export function parseLiteral(text: string): Json {
  // In parentheses, braces are an object and not a block.
  const source = `(${text})`;
  const [statement, ...others] = parse(source, { ecmaVersion: "latest", sourceType: "module", onComment }).body;
  if (statement?.type !== "ExpressionStatement" || others.length > 0) {
    throw new SyntaxError("it is more than one value");
  }
  return convert(statement.expression, source);
}

function onComment(): never {
  throw new SyntaxError("it has a comment");
}

function convert(node: Expression, source: string): Json {
  switch (node.type) {
    case "Literal":
      return convertLiteral(node, "");
    case "UnaryExpression": {
      const { operator, argument } = node;
      if (operator === "-" && argument.type === "Identifier" && argument.name === "Infinity") {
        return { $number: "-Infinity" };
      }
      const isNumeric = argument.type === "Literal" && ["number", "bigint"].includes(typeof argument.value);
      return operator === "-" && isNumeric ? convertLiteral(argument, "-") : refuse(node, source);
    }
    case "Identifier":
      if (!CONSTANTS.has(node.name)) {
        throw new SyntaxError(`${excerpt(node.name)} has no quotes`);
      }
      return encodeJsonValue(CONSTANTS.get(node.name));
    case "TemplateLiteral":
      return (node.expressions.length === 0 ? node.quasis[0]?.value.cooked : null) ?? refuse(node, source);
    case "BinaryExpression":
      return joinLines(node, source);
    case "ArrayExpression": {
      const members = node.elements.map((member) =>
        member?.type === "SpreadElement" ? refuse(member, source) : member ? convert(member, source) : undefined,
      );
      return members.every((member) => member !== undefined) ? members : sparseArrayOf(members);
    }
    case "ObjectExpression":
      return convertObject(node, source);
    case "NewExpression":
      return convertInstance(node, source);
    default:
      return refuse(node, source);
  }
}

/** Numbers follow JSON's rules. That excludes hexadecimal, in which some reports print bytes. */
function convertLiteral({ value, raw = "", regex }: Literal, sign: "" | "-"): Json {
  if (typeof value === "bigint" && /^\d+n$/.test(raw)) {
    return { $bigint: `${sign}${value}` };
  }
  if (typeof value === "number" || typeof value === "bigint") {
    if (!/^\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(raw)) {
      throw new SyntaxError(`${excerpt(raw)} is not a decimal number as in JSON`);
    }
    return parseJson(`${sign}${raw}`);
  }
  return encodeJsonValue(regex === undefined ? value : new RegExp(regex.pattern, regex.flags));
}

/** A long string is printed as one literal per line, joined by `+`. */
function joinLines(node: Expression, source: string): string {
  const parts: Json[] = [];
  let rest = node;
  for (; rest.type === "BinaryExpression"; rest = rest.left) {
    if (rest.operator !== "+" || rest.left.type === "PrivateIdentifier") {
      return refuse(node, source);
    }
    parts.push(convert(rest.right, source));
  }
  parts.push(convert(rest, source));
  return parts.every((part) => typeof part === "string") ? parts.reverse().join("") : refuse(node, source);
}

function sparseArrayOf(members: readonly (Json | undefined)[]): Json {
  const array = new Array<unknown>(members.length);
  for (const [i, member] of members.entries()) {
    if (member !== undefined) {
      array[i] = decodeJsonValue(member);
    }
  }
  return encodeJsonValue(array);
}

/** An ordinary member named like a typed form is printed in single quotes, `{ '$u64': '7' }`, and stays ordinary. */
function convertObject({ properties }: ObjectExpression, source: string): Json {
  const members = new Map<string, Json>();
  let hasSingleQuotes = false;
  for (const property of properties) {
    if (property.type !== "Property" || property.shorthand) {
      return refuse(property, source);
    }
    const { key, computed, value } = property;
    const written = key.type === "Identifier" && !computed ? key.name : convert(key, source);
    const name = typeof written === "number" ? `${written}` : written;
    if (typeof name !== "string") {
      return refuse(property, source);
    }
    if (members.has(name)) {
      throw new KvorumError("invalid_argument", `one object has "${name}" twice: only one of them could be kept`);
    }
    members.set(name, convert(value, source));
    hasSingleQuotes = source[key.start] === "'";
  }
  const object = Object.fromEntries(members);
  return hasSingleQuotes && findForm(object) !== undefined ? { $object: object } : object;
}

function convertInstance(node: NewExpression, source: string): Json {
  const [argument, ...others] = node.arguments;
  if (argument === undefined || argument.type === "SpreadElement" || others.length > 0) {
    return refuse(node, source);
  }
  const content = convert(argument, source);
  const name = source.slice(node.callee.start, node.callee.end);
  switch (name) {
    case "Map":
      return { $map: content };
    case "Set":
      return { $set: content };
    case "Date":
      return Number.isNaN(decodeJsonValue(content)) ? encodeJsonValue(new Date(Number.NaN)) : { $date: content };
    case "KvU64":
    case "Deno.KvU64":
      return { $u64: `${decodeJsonValue(content)}` };
    case "Object":
      return encodeJsonValue(Object(decodeJsonValue(content)));
    case "ArrayBuffer":
      return encodeJsonValue(typedArrayOf("Uint8Array", content)?.buffer ?? refuse(node, source));
    default:
      return encodeJsonValue(typedArrayOf(name, content) ?? refuse(node, source));
  }
}

/** Undefined if `name` is no typed array, or `content` no array. */
function typedArrayOf(name: string, content: Json): ArrayBufferView | undefined {
  const type = TYPED_ARRAYS.find((candidate) => candidate.name === name);
  const members = decodeJsonValue(content);
  if (type === undefined || !Array.isArray(members)) {
    return undefined;
  }
  const memberType = name.startsWith("Big") ? "bigint" : "number";
  const array = members.every((member) => typeof member === memberType) ? Reflect.construct(type, [members]) : null;
  // A constructor wraps around or rounds what does not fit.
  if (array === null || !isDeepStrictEqual([...array], members)) {
    throw new KvorumError("invalid_argument", `${name} cannot hold each of ${excerpt(members.join(", "))} exactly`);
  }
  return array;
}

function refuse({ start, end }: Node, source: string): never {
  throw new SyntaxError(`${excerpt(source.slice(start, end))} is not a literal`);
}
