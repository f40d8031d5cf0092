import { expect, test } from "vitest";
import { YAML_ALIASES_MAX, YAML_TEXT_CHARACTERS_MAX, YAML_TOKENS_MAX } from "./limits.ts";
import { parseYamlFile } from "./yaml-file.ts";

test("parseYamlFile: a merge key includes its anchor's fields, and sibling fields take precedence", () => {
  const { value } = parseYamlFile("a: &base { x: 1, y: 2 }\nb:\n  <<: *base\n  y: 3\n", "x.yaml");
  expect(value).toEqual({ a: { x: 1, y: 2 }, b: { x: 1, y: 3 } });
});

test("parseYamlFile: an error in a merged field is reported at its position in the anchor", () => {
  const { errorOf } = parseYamlFile("a: &base\n  x: 1\nb:\n  <<: *base\n  y: 3\n", "x.yaml");
  const problemAt = (...path: readonly string[]) => ({ path, at: "value" as const, message: "wrong" });
  expect(errorOf([problemAt("b", "x"), problemAt("b", "y")]).message).toBe("x.yaml:2:6: wrong\nx.yaml:5:6: wrong");
});

test.for([
  ["an alias without an anchor", "a: *nothing\n", "x.yaml:1:4: there is no anchor &nothing before its alias *nothing"],
  ["a tab", "a:\n\tb: 1\n", "x.yaml:2:1: Tabs are not allowed as indentation"],
  ["a second document", "a: 1\n---\nb: 2\n", "x.yaml:2:1: a file has one document, and a second one starts here"],
  ["a key given twice", "a: 1\na: 2\n", "x.yaml:2:1: Map keys must be unique"],
  ["an empty file", "# nothing yet\n", "x.yaml:1:1: the file: it is empty"],
  ["an alias within its anchor", "a: &a\n  b: *a\n", "x.yaml:2:6: there is no end of anchor &a before its alias *a"],
  ["a merge key without a mapping", "a:\n  <<: 5\n", "x.yaml:1:1: Merge sources must be maps"],
  ["a no-break space after a key", "a: 1\nb:\u00a02\nc: 3\n", "x.yaml:2:3: a no-break space (U+00A0)"],
  ["nesting without an end", `a: ${"[".repeat(9_000)}`, ": nested too deeply"],
  ["a key that is given twice", "a: 1\nb: { c: 1, c: 2 }", "x.yaml:2:12: Map keys must be unique"],
  ["a list of any length", `a: [${"{},".repeat(YAML_TOKENS_MAX / 2)}]`, "x.yaml:1:1: more than 300000 keys, values"],
  [
    "any number of aliases",
    `- &a 1\n${"- *a\n".repeat(YAML_ALIASES_MAX + 9)}`,
    "x.yaml:4098:3: a file has at most 4096",
  ],
  [
    "a file of any length",
    "#".repeat(YAML_TEXT_CHARACTERS_MAX + 1),
    "x.yaml:1:1: at most 2000000 characters, found 2000001",
  ],
] as const)("parseYamlFile: %s is named with line and column", ([, text, message]) => {
  expect(() => parseYamlFile(text, "x.yaml")).toThrow(message);
});

test("parseYamlFile: a no-break space before a field is reported along with the field's error", () => {
  const { errorOf } = parseYamlFile("a:\n  \u00a0b: 1\n", "x.yaml");
  const { message } = errorOf([{ path: ["a", "\u00a0b"], at: "key", message: "unknown field" }]);
  expect(message).toMatch(/^x\.yaml:2:3: a no-break space .*\nx\.yaml:2:3: unknown field$/);
});
