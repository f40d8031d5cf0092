// Parses a YAML file and keeps source positions, so that errors report line and column.
import type { KvorumError } from "@kvorum/base";
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseDocument,
  visit,
  type YAMLError,
} from "yaml";
import { type ConfigProblem, configError } from "./config-problem.ts";
import { YAML_TEXT_CHARACTERS_MAX } from "./limits.ts";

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
 * @throws KvorumError invalid_config — longer than YAML_TEXT_CHARACTERS_MAX, or not one well-formed YAML document with unique keys
 */
export function parseYamlFile(text: string, fileName: string): YamlFile {
  if (text.length > YAML_TEXT_CHARACTERS_MAX) {
    const message = `at most ${YAML_TEXT_CHARACTERS_MAX} characters, found ${text.length}`;
    throw configError([{ place: `${fileName}:1:1`, message }]);
  }
  const lines = new LineCounter();
  // The schema rejects anything that the library would only warn about.
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, merge: true, logLevel: "error" });
  const placeOf = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${fileName}:${Math.max(line, 1)}:${Math.max(col, 1)}`;
  };
  const errorFrom = (mistakes: readonly Mistake[]): KvorumError =>
    configError(
      [...strayBlanks(text), ...mistakes].map(({ offset, message }) => ({ place: placeOf(offset), message })),
    );
  const mistakes = mistakesIn(document);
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

function mistakesIn(document: Document.Parsed): readonly Mistake[] {
  if (document.errors.length > 0) {
    return document.errors.map(mistakeFrom);
  }
  return document.contents === null ? [{ offset: 0, message: "the file: it is empty" }] : wrongAliases(document);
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

/** Aliases that precede their anchor or are recursive. */
function wrongAliases(document: Document.Parsed): readonly Mistake[] {
  const found: Mistake[] = [];
  visit(document, {
    Alias: (_, alias, ancestors) => {
      const anchored = alias.resolve(document);
      if (anchored === undefined || ancestors.includes(anchored)) {
        const problem = anchored === undefined ? "there is no anchor" : "there is no end of anchor";
        const message = `${problem} &${alias.source} before its alias *${alias.source}`;
        found.push({ offset: startOf(alias) ?? 0, message });
      }
    },
  });
  return found;
}

/** Excessive alias expansion and merging a non-mapping are detected only here. */
function toValue(document: Document.Parsed, fileName: string): unknown {
  try {
    return document.toJS();
  } catch (thrown) {
    const message = thrown instanceof Error ? thrown.message : String(thrown);
    throw configError([{ place: `${fileName}:1:1`, message }]);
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
    const merged = node.items.find(({ key }) => isScalar(key) && key.source === "<<");
    return own ?? (merged === undefined ? null : childOf(resolve, resolve(merged.value), step));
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
