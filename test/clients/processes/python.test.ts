// The Python example with grpcio from PyPI, against a real node. Its protoc is also the reference for the node's reflection.
// @module-tag full
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { credentials, makeClientConstructor, type ServiceDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { PROTO_FILES } from "@kvorum/protocol";
import { openKv } from "@kvorum/sdk";
import descriptors from "protobufjs/ext/descriptor/index.js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";
import { ROOT } from "../../support/run-tool.ts";

const LACKS_PYTHON = spawnSync("python3", ["-c", "import ensurepip"]).status !== 0;
const REASON = "needs python3 with its venv module";
/** The README's commands download 20 MB from PyPI. */
const INSTALL_TIMEOUT_MS = 300_000;
const README = readFileSync(join(ROOT, "examples", "python", "README.md"), "utf8");
const [, commands = "", shownOutput] = /```sh\n(.*?)```\s+```\n(.*?)```/s.exec(README) ?? [];

let node: NodeProcess;
let output = "";

async function run(program: string, ...words: readonly string[]): Promise<string> {
  const cwd = join(node.directory, "examples", "python");
  return (await promisify(execFile)(program, words, { cwd, env: { ...process.env, PYTHONUTF8: "1" } })).stdout;
}

beforeAll(async () => {
  node = await NodeProcess.create();
  if (!LACKS_PYTHON) {
    node.start();
    for (const path of ["proto", "examples/python/client.py", "examples/python/requirements.txt"]) {
      cpSync(join(ROOT, path), join(node.directory, path), { recursive: true });
    }
    await node.untilServing();
    output = await run("bash", "-ec", commands.replace("127.0.0.1:7400", node.address));
  }
}, INSTALL_TIMEOUT_MS);

afterAll(() => node[Symbol.asyncDispose]());

test("Python example: the commands of its README print what it shows", ({ skip }) => {
  skip(LACKS_PYTHON, REASON);
  expect(output).toBe(shownOutput);
});

test("Python example: it lists what the SDK wrote, beyond 4 MiB, and exchanges messages with it", async ({ skip }) => {
  skip(LACKS_PYTHON, REASON);
  using kv = await openKv(node.address);
  const names = Array.from({ length: 120 }, (_, i) => `é\0${String(i).padStart(3, "0")}`);
  await Promise.all(names.map((name) => kv.set(["large", name], new Uint8Array(60_000))));
  await Promise.all([["large"], ["larger", "a"], ["large\0", "a"]].map((key) => kv.set(key, new Uint8Array(1))));
  const messages = ["café", "東京".repeat(100)];
  for (const message of messages) {
    await kv.enqueue(message);
  }
  const program = `import client, grpc, json
kv = client.Client(grpc.insecure_channel("${node.address}"))
messages = []
kv.handle_next(messages.append)
kv.handle_next(messages.append)
kv.enqueue("".join(messages))
print(json.dumps({"names": [key[1] for key, _ in kv.list(("large",))], "messages": messages}))`;
  expect(JSON.parse(await run(".venv/bin/python", "-c", program))).toEqual({ names, messages });
  expect(await new Promise((resolve) => void kv.listenQueue(resolve))).toBe(messages.join(""));
});

test("reflection: a node describes each file as protoc does", async ({ skip }) => {
  skip(LACKS_PYTHON, REASON);
  const health = "grpc/health/v1/health.proto";
  cpSync(join(ROOT, "node_modules/grpc-health-check/proto/health"), join(node.directory, "proto/grpc/health"), {
    recursive: true,
  });
  const names = [...PROTO_FILES.map(({ name }) => name), health];
  const set = join(node.directory, "descriptors");
  await run(".venv/bin/python", "-m", "grpc_tools.protoc", "-I../../proto", `--descriptor_set_out=${set}`, ...names);
  const { file: files } = descriptors.FileDescriptorSet.toObject(
    descriptors.FileDescriptorSet.decode(readFileSync(set)),
  );

  const schema = loadSync(join(ROOT, "node_modules/@grpc/reflection/build/proto/grpc/reflection/v1/reflection.proto"));
  const Reflection = makeClientConstructor(
    schema["grpc.reflection.v1.ServerReflection"] as ServiceDefinition,
    "Reflection",
  );
  const reflection = new Reflection(node.address, credentials.createInsecure());
  const stream = reflection.ServerReflectionInfo?.();
  expect(files).toHaveLength(names.length);
  // The options of a file only concern code generators.
  for (const { options: _options, ...file } of files) {
    stream.write({ fileByFilename: file.name });
    const [{ fileDescriptorResponse }] = await once(stream, "data");
    const described = descriptors.FileDescriptorProto.decode(fileDescriptorResponse.fileDescriptorProto[0]);
    expect(descriptors.FileDescriptorProto.toObject(described)).toEqual(file);
  }
  await once(stream.end(), "end");
  reflection.close();
});
