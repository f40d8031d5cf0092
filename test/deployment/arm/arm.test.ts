// The packed package on an emulated Arm processor, compared with this machine.
import { readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type Architecture, ArmProject, canEmulateArm } from "./arm-project.ts";

const PROGRAM = `import { openKv } from "kvorum";
const kv = await openKv("./store");
await kv.atomic().sum(["runs"], 1n).commit();
process.stdout.write(process.arch + " " + (await kv.get(["runs"])).value);
await kv.close();
`;

const isAvailable = canEmulateArm();
let project: ArmProject;

beforeAll(() => {
  if (isAvailable) {
    project = new ArmProject();
    project.install();
  }
});

beforeEach(({ skip }) =>
  skip(!isAvailable, "needs Linux x64 and: apt-get install qemu-user libstdc++6-arm64-cross libatomic1-arm64-cross"),
);

afterAll(() => project?.[Symbol.dispose]());

test("Arm: an embedded store moves between the architectures in both directions", () => {
  writeFileSync(join(project.directory, "program.js"), PROGRAM);
  const outputs = (["arm64", "x64", "arm64"] as const).map((architecture) => project.node(architecture, "program.js"));
  expect(outputs).toEqual(["arm64 1", "x64 2", "arm64 3"]);
});

test.for(["1", "2", "3"])("Arm: seed %s has the same trace as on x64", (seed) => {
  const traceOn = (architecture: Architecture) =>
    /trace (\w{16})/.exec(project.kvorum(architecture, "sim", "--seed", seed, "--minutes", "0.1"))?.[1];
  const expected = traceOn("x64");
  expect(expected).toBeDefined();
  expect(traceOn("arm64")).toBe(expected);
});

test("Arm: two voters join a cluster on x64, serve alone, and resume on x64 with their data", () => {
  const up = ["up", "--detach", "--topology", "local", "--data", "data"];
  try {
    project.kvorum("x64", ...up);
    // Three emulated nodes that start at once exceed the timeout of a start, so the nodes move to Arm one by one.
    for (const voter of ["local-b", "local-c"]) {
      project.kvorum("arm64", "fault", "restart", voter);
    }
    const { datacenters } = JSON.parse(project.kvorum("x64", "status", "--json"));
    const isEmulated = ({ pid }: { pid: number }) => readlinkSync(`/proc/${pid}/exe`).includes("qemu");
    expect(datacenters.map(isEmulated)).toEqual([false, true, true]);
    project.kvorum("x64", "fault", "kill", "local-a");
    project.kvorum("arm64", "set", '["key"]', "7", "--timeout", "60s");
    project.kvorum("x64", "down");
    project.kvorum("x64", ...up);
    expect(project.kvorum("arm64", "get", '["key"]', "--timeout", "60s")).toMatch(/^7\b/);
  } finally {
    project.kvorum("x64", "down");
  }
});
