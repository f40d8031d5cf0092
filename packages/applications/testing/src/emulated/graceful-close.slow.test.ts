import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test.each([
  { work: 'kv.atomic().sum(["count"], 1n).commit()', error: "non-U64" },
  { work: 'kv.session().atomic().sum(["count"], 1n).commit()', error: "non-U64" },
  { work: 'kv.set(["a"], 1).then(() => kv.set(["b"], 2))', error: "BadResource" },
  { work: 'kv.set(["a"], 1).then(() => Promise.reject(new RangeError()))', error: "RangeError" },
])(
  "closeGracefully: the unhandled failure of $work is reported before the program can exit",
  async ({ work, error }) => {
    const program = `const { createCluster } = await import(process.argv[1]);
      const kv = (await createCluster("local")).client("local");
      await kv.set(["count"], "text");
      ${work};
      await kv.closeGracefully();
      process.exit(0);`;
    const module = new URL("create-cluster.ts", import.meta.url).href;
    await expect(
      promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, module]),
    ).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining(error) });
  },
);
