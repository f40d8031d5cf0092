import { fc, test } from "@fast-check/vitest";
import { expect } from "vitest";
import { parseTarget } from "./target.ts";

const host = fc.oneof(
  fc.domain(),
  fc.ipV4(),
  fc.ipV6().map((address) => `[${address}]`),
  fc.constant("localhost"),
);
const address = fc.tuple(host, fc.integer({ min: 1, max: 65_535 })).map(([name, port]) => `${name}:${port}`);
const other = fc.oneof(
  address,
  fc.string().filter((text) => !text.includes("://")),
);

test.prop([address])("parseTarget: every host:port is a cluster, and a path containing it is a directory", (text) => {
  expect(parseTarget(text, {})).toMatchObject({ kind: "cluster", seeds: [text] });
  expect(parseTarget(`./${text}`, {})).toEqual({ kind: "folder", directory: `./${text}` });
});

test.prop([address, other])(
  "parseTarget: a string that begins with host:port is a cluster or rejected, never a directory",
  (text, rest) => {
    for (const given of [`${text},${rest}`, `${text}/${rest}`, ` ${text}`]) {
      const kindOf = (): string => parseTarget(given, {}).kind;
      try {
        expect(kindOf()).toBe("cluster");
      } catch (error) {
        expect(error).toBeInstanceOf(TypeError);
      }
    }
  },
);
