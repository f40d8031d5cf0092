// Parses a YAML file and keeps source positions, so that errors report line and column.
import { KvorumError } from "@kvorum/base";
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type Node,
  parseDocument,
  type Scalar,
  visit,
  type YAMLError,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { type ConfigProblem, configError } from "./config-problem.ts";
import { PROBLEMS_MAX, YAML_ALIASES_MAX, YAML_TEXT_CHARACTERS_MAX, YAML_TOKENS_MAX } from "./limits.ts";

export interface YamlFile {
  readonly value: unknown;
  /**
   * The invalid_config error for these problems, each with the file, line and column of its node, or of its parent if
   * missing.
   */
  errorOf(problems: readonly ConfigProblem[]): KvorumError;
}

/**
 * Anchors, aliases and merge keys (`<<: *base`) are resolved.
 * @throws KvorumError invalid_config — beyond a limit of limits.ts, or not one well-formed YAML document with unique keys
 */
export function parseYamlFile(text: string, fileName: string): YamlFile {
  if (text.length > YAML_TEXT_CHARACTERS_MAX) {
    const message = `at most ${YAML_TEXT_CHARACTERS_MAX} characters, found ${text.length}`;
    throw configError([{ place: `${fileName}:1:1`, message }]);
  }
  if (hasTooManyTokens(text)) {
    throw configError([
      { place: `${fileName}:1:1`, message: `more than ${YAML_TOKENS_MAX} keys, values and separators` },
    ]);
  }
  const lines = new LineCounter();
  // The schema rejects anything that the library would only warn about.
  // Its check for duplicate keys takes quadratic time.
  const options = {
    lineCounter: lines,
    prettyErrors: false,
    merge: true,
    uniqueKeys: false,
    logLevel: "error",
  } as const;
  const document = parseDocument(text, options);
  const placeOf = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${fileName}:${Math.max(line, 1)}:${Math.max(col, 1)}`;
  };
  const errorFrom = (mistakes: readonly Mistake[]): KvorumError =>
    configError(
      [...strayBlanks(text), ...mistakes].map(({ offset, message }) => ({ place: placeOf(offset), message })),
    );
  const mistakes = mistakesIn(document).slice(0, PROBLEMS_MAX);
  if (mistakes.length > 0) {
    throw errorFrom(mistakes);
  }
  const resolve = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  return {
    value: toValue(document, fileName),
    errorOf: (problems) =>
      errorFrom(
        problems.map((problem) => ({
          offset: offsetOf(resolve, document.contents, problem),
          message: problem.message,
        })),
      ),
  };
}

interface Mistake {
  readonly offset: number;
  readonly message: string;
}

function hasTooManyTokens(text: string): boolean {
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    // Blanks and comments are cheap, and a marker precedes each plain value.
    if (token >= "!" && token[0] !== "#" && ++tokens > YAML_TOKENS_MAX) {
      return true;
    }
  }
  return false;
}

function mistakesIn(document: Document.Parsed): readonly Mistake[] {
  if (document.errors.length > 0) {
    return document.errors.map(mistakeFrom);
  }
  return document.contents === null ? [{ offset: 0, message: "the file: it is empty" }] : wrongNodes(document);
}

const TOO_DEEP = "Maximum call stack size exceeded";

function mistakeFrom({ code, pos: [offset], message }: YAMLError): Mistake {
  if (code === "MULTIPLE_DOCS") {
    return { offset, message: "a file has one document, and a second one starts here" };
  }
  return { offset, message: message === TOO_DEEP ? "nested too deeply" : message };
}

/**
 * The first no-break space where YAML needs a space, as in text copied from a web page. It is invisible, and causes
 * confusing YAML or schema errors.
 */
function strayBlanks(text: string): readonly Mistake[] {
  const found = /(?<=^(?:[^#"'\n]*[:,[{-])?\s*)\u00a0/m.exec(text);
  const message = "a no-break space (U+00A0), which YAML does not treat as whitespace: type a plain space";
  return found === null ? [] : [{ offset: found.index, message }];
}

/** Duplicate keys, and aliases that precede their anchor, are recursive or are too many. */
function wrongNodes(document: Document.Parsed): readonly Mistake[] {
  const found: Mistake[] = [];
  const anchors = new Map<string, Scalar | YAMLMap | YAMLSeq>();
  let aliases = 0;
  const report = (node: unknown, message: string): void => void found.push({ offset: startOf(node) ?? 0, message });
  visit(document, {
    Value: (_, node) => {
      if (node.anchor !== undefined) {
        anchors.set(node.anchor, node);
      }
      const keys = new Set<unknown>();
      for (const key of isMap(node) ? node.items.map((pair) => pair.key).filter(isScalar) : []) {
        if (keys.has(key.value)) {
          report(key, "Map keys must be unique");
        }
        keys.add(key.value);
      }
    },
    Alias: (_, alias, ancestors) => {
      const node = anchors.get(alias.source);
      if (node === undefined || ancestors.includes(node)) {
        const problem = node === undefined ? "there is no anchor" : "there is no end of anchor";
        report(alias, `${problem} &${alias.source} before its alias *${alias.source}`);
      } else if (++aliases > YAML_ALIASES_MAX) {
        report(alias, `a file has at most ${YAML_ALIASES_MAX} aliases`);
        return visit.BREAK;
      } else {
        // Without a context, the library would walk the whole file for the anchor.
        const resolve = alias.resolve.bind(alias);
        alias.resolve = (within, context) => (context === undefined ? node : resolve(within, context));
      }
      return undefined;
    },
  });
  return found;
}

/** Excessive alias expansion and merging a non-mapping are detected only here. */
function toValue(document: Document.Parsed, fileName: string): unknown {
  try {
    return document.toJS();
  } catch (thrown) {
    throw configError([{ place: `${fileName}:1:1`, message: KvorumError.from(thrown).message }]);
  }
}

/** Walks down as far as the path exists. */
function offsetOf(
  resolve: (node: unknown) => unknown,
  root: Node | null,
  { path, at }: Pick<ConfigProblem, "path" | "at">,
): number {
  let node: unknown = root;
  let offset = startOf(node) ?? 0;
  for (const [depth, step] of path.entries()) {
    const child = childOf(resolve, resolve(node), step);
    if (child === null) {
      break;
    }
    const isKeyWanted = at === "key" && depth === path.length - 1;
    offset = (isKeyWanted ? startOf(child.key) : startOf(child.value)) ?? startOf(child.key) ?? offset;
    node = child.value;
  }
  return offset;
}

interface Child {
  readonly key: unknown;
  readonly value: unknown;
}

/** For a mapping, includes the entries that it inherits through a merge key. */
function childOf(resolve: (node: unknown) => unknown, node: unknown, step: string | number): Child | null {
  if (isMap(node)) {
    const own = node.items.find(({ key }) => isScalar(key) && key.value === step);
    if (own !== undefined) {
      return own;
    }
    const merged = node.items.find(({ key }) => isScalar(key) && key.source === "<<");
    return merged === undefined ? null : childOf(resolve, resolve(merged.value), step);
  }
  if (isSeq(node) && typeof step === "number" && step < node.items.length) {
    return { key: null, value: node.items[step] };
  }
  return null;
}

function startOf(node: unknown): number | undefined {
  const range = isMap(node) || isSeq(node) || isScalar(node) || isAlias(node) ? node.range : undefined;
  return range?.[0];
}
