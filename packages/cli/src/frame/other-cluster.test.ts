import { expect, test } from "vitest";
import { otherClusterText } from "./other-cluster.ts";

const OTHER = { id: "deploy-60cdbbc2", directory: "/home/ada/play/.kvorum/clusters/deploy-60cdbbc2", startedAtMs: 0 };

test("a second up: names the running cluster, its age, and how to address each", ({ skip }) => {
  skip(process.platform === "win32", "the expected text has POSIX paths");
  expect(otherClusterText(OTHER, { startDirectory: "/home/ada/play", nowMs: 250_000 })).toBe(
    "a cluster is already running here: deploy-60cdbbc2, started 4 min ago; commands use the new one by default\n" +
      "  the previous one: kvorum status --cluster .kvorum/clusters/deploy-60cdbbc2, kvorum down --cluster .kvorum/clusters/deploy-60cdbbc2\n" +
      "  to keep only the previous one: kvorum down, which stops the new one",
  );
});

test("a second up: a cluster started in a parent directory is named in full", () => {
  const text = otherClusterText(OTHER, { startDirectory: "/home/ada/play/src", nowMs: 7_300_000 });
  expect(text).toContain("started 2.0 h ago");
  expect(text).toContain(`kvorum status --cluster ${OTHER.directory}`);
});
