// The committed types of src/gen are those of proto/.
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import protobuf from "protobufjs";
import { expect, test } from "vitest";
import { ADMIN_TYPES } from "./admin-types.ts";
import { PROTO_FILES } from "./proto-files.ts";

test("generated types: a fresh run of npm run generate changes nothing", () => {
  const generator = fileURLToPath(new URL("../../../../tools/generate-proto.ts", import.meta.url));
  expect(() => execFileSync(process.execPath, [generator, "--check"], { stdio: "pipe" })).not.toThrow();
});

test("generated types: every path with a domain type is in admin.proto", () => {
  const root = protobuf.loadSync(PROTO_FILES.map(({ path }) => path));
  const unknown = [...ADMIN_TYPES.keys()].filter((path) => {
    const [message = "", field] = path.split(".");
    const { fields } = root.lookupType(`kvorum.v1.${message}`);
    return field !== undefined && !(field in fields);
  });
  expect(unknown).toEqual([]);
});
