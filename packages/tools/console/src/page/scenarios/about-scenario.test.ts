import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { aboutScenario } from "./about-scenario.ts";

const DIRECTORY = join(import.meta.dirname, "../../../../../../scenarios");

test("scenario: its title, description and points are read from the file as written", () => {
  const yaml = `# yaml-language-server: $schema=./schema.json
#
# A headline.
#
# What happens
# here. Look at:
#   - one thing;
#   - another
#     thing.
name: test
title: A title: with a colon
topology: deploy
regionLease: 2s
`;
  expect(aboutScenario(yaml)).toEqual({
    name: "test",
    title: "A title: with a colon",
    description: "What happens here. Look at:",
    points: ["one thing;", "another thing."],
    settings: ["topology: deploy", "regionLease: 2s"],
  });
});

test("library: every scenario has a name, a title and a description", () => {
  const files = readdirSync(DIRECTORY).filter((name) => name.endsWith(".yaml"));
  const abouts = files.map((file) => aboutScenario(readFileSync(join(DIRECTORY, file), "utf8")));
  expect(abouts.map(({ name }) => `${name}.yaml`)).toEqual(files);
  expect(abouts.filter(({ title, description }) => title === "" || description === "")).toEqual([]);
});
