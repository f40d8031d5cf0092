// A script that is started without `kvorum run`.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Workplace } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";

const IMPORT = 'import { defineScenario } from "kvorum/scenario";';
const DEFINITION = 'defineScenario({ name: "gate", warmup: "0s", duration: "1s" }, async () => {})';
const FILES = {
  "gate.ts": `${IMPORT}\nexport const scenario = ${DEFINITION};`,
  "listed.mjs": `${IMPORT}\nconst gate = ${DEFINITION};\nexport { gate as scenario };`,
  "registered.mjs": `import "kvorum/register";\n${IMPORT}\nexport const scenario = ${DEFINITION};`,
  "importer.mjs": 'import { scenario } from "./gate.ts"; console.log(scenario.scenario.name);',
  "tool.mjs": `${IMPORT}\nconst scenario = ${DEFINITION};\nconsole.log(scenario.scenario.name);`,
  "package.json": '{ "type": "module" }',
};

test("a script exits with 2 and says how to run it if it is the entry point, and not if it is imported or run", async () => {
  await using workplace = new Workplace();
  const { directory } = workplace;
  mkdirSync(join(directory, "node_modules"));
  symlinkSync(REPOSITORY_DIRECTORY, join(directory, "node_modules", "kvorum"), "junction");
  for (const [name, text] of Object.entries(FILES)) {
    writeFileSync(join(directory, name), text);
  }
  const node = (file: string) => runProcess([process.execPath, file], { cwd: directory });
  for (const file of ["gate.ts", "listed.mjs", "registered.mjs"]) {
    const stderr = expect.stringContaining(`npx kvorum run ${file}\n`);
    expect(await node(file)).toMatchObject({ exitCode: 2, stdout: "", stderr });
  }
  const deno = join(REPOSITORY_DIRECTORY, "node_modules", "deno", "deno");
  const tested = await runProcess([deno, "test", "-A", "--no-check", "listed.mjs"], { cwd: directory });
  expect(tested).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("was started directly") });
  for (const file of ["importer.mjs", "tool.mjs"]) {
    expect(await node(file)).toMatchObject({ exitCode: 0, stdout: "gate\n", stderr: "" });
  }
  const stderr = expect.not.stringContaining("started directly");
  expect(await workplace.run("run", "gate.ts", "--on", "sim")).toMatchObject({ exitCode: 0, stderr });
});
