// Links in Markdown lead to headings that exist, and those of the manual also work in the published package.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { expect, test } from "vitest";
import { anchorOf } from "../../../tools/reference/markdown.ts";
import { mustReadFiles, REPOSITORY_DIRECTORY } from "./source-files.ts";

const documents = new Map(
  mustReadFiles(".", (path) => path.endsWith(".md")).map(({ path, text }) => [
    path,
    text.replace(/^ *(`{3,}).*?^ *\1$/gms, ""),
  ]),
);

const links = [...documents].flatMap(([from, text]) =>
  [...text.matchAll(/\]\((?![a-z]+:)([^)\s#]*)(?:#([^)]*))?\)/g)].map(([, file = "", anchor]) => ({
    from,
    to: file === "" ? from : posix.join(posix.dirname(from), file),
    anchor,
  })),
);

test("links: every anchor is a heading of its page", () => {
  const anchorsOf = (path: string): readonly string[] =>
    [...(documents.get(path) ?? "").matchAll(/^#+ (.*)$/gm)]
      .map(([, heading = ""]) => anchorOf(heading))
      .map((anchor, index, all) => {
        const repetition = all.slice(0, index).filter((earlier) => earlier === anchor).length;
        return repetition === 0 ? anchor : `${anchor}-${repetition}`;
      });
  const anchors = new Map([...documents.keys()].map((path) => [path, anchorsOf(path)]));
  const anchored = links.filter(({ to, anchor }) => anchor !== undefined && documents.has(to));
  expect(anchored).not.toEqual([]);
  expect(anchored.filter(({ to, anchor = "" }) => !anchors.get(to)?.includes(anchor))).toEqual([]);
});

test("links: a published page links only to published files", () => {
  const { files } = JSON.parse(readFileSync(join(REPOSITORY_DIRECTORY, "package.json"), "utf8")) as { files: string[] };
  const published = [...files, "README.md", "LICENSE", "package.json"];
  const isPublished = (path: string): boolean => published.some((entry) => `${path}/`.startsWith(`${entry}/`));
  expect(isPublished("docs/reference/glossary.md")).toBe(true);
  const dead = links.filter(({ from, to }) => isPublished(from) && !isPublished(to));
  expect(dead, "write the path of a source file as code, not as a link").toEqual([]);
});
