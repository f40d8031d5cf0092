import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test.each(["kv", "kv.session()"])(
  "closeGracefully: a failed write of %s that nothing awaits is reported before the program can exit",
  async (writer) => {
    const program = `const { createCluster } = await import(process.argv[1]);
      const kv = (await createCluster("local")).client("local");
      await kv.set(["count"], "text");
      ${writer}.atomic().sum(["count"], 1n).commit();
      await kv.closeGracefully();
      process.exit(0);`;
    const module = new URL("create-cluster.ts", import.meta.url).href;
    await expect(
      promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, module]),
    ).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining("non-U64") });
  },
);
