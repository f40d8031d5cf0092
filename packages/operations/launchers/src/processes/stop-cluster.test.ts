import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { writeLocalCluster } from "../testing/local-cluster.ts";
import { findLeftovers } from "./clusters-to-stop.ts";
import { clustersDirectoryOf } from "./started-clusters.ts";
import { removeCluster } from "./stop-cluster.ts";

test("removeCluster: a cluster that was named through a symbolic link is still found as a leftover", async () => {
  const root = createTestDirectory();
  const cluster = await writeLocalCluster({ id: "linked", directory: join(clustersDirectoryOf(root), "linked") });
  const link = join(root, "link");
  symlinkSync(cluster.directory, link, "junction");
  await removeCluster({ ...cluster, directory: link }, { keep: false });
  expect(findLeftovers(root, join(root, "temporary")).map(({ directory }) => directory)).toContain(cluster.directory);
});
