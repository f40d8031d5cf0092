import { parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import type { Scene } from "../../protocol/scene.ts";
import type { Sample } from "../../protocol/update.ts";
import { formatPlaces } from "../clients/format.ts";
import { activeFaults } from "../faults/active-faults.ts";
import { targetName } from "../faults/fault-menu.ts";
import { SCENE } from "../testing/staged-updates.ts";
import { lagCurves, latencyCurves } from "../timeline/curves.ts";
import { headlineOf } from "./place-labels.ts";

const [AWS, GOOGLE] = [parseRegion("us-east-1"), parseRegion("us-east4")];
const TWO_IN_VIRGINIA: Scene = JSON.parse(JSON.stringify(SCENE).replaceAll("europe-west3", AWS));

test("names: the headline, the charts and the faults tell two regions of one city apart", () => {
  const scene = TWO_IN_VIRGINIA;
  expect(headlineOf(scene)).toBe("us-east4 takes the writes, us-east-1 and Singapore follow.");
  const sample: Sample = {
    atMs: 0,
    hasWrites: true,
    regions: [{ region: AWS, lagMs: 1 }],
    latencies: [{ region: GOOGLE, operation: "write", count: 1, medianMs: 3 }],
  };
  const curves = [lagCurves, latencyCurves].flatMap((curvesOf) => curvesOf([sample], scene).curves);
  expect(curves.map(({ name }) => name)).toEqual(["us-east-1", "us-east4, writes"]);
  expect(targetName({ kind: "link", a: AWS, b: GOOGLE }, scene)).toBe("us-east-1 – us-east4");
  const links = [{ from: AWS, to: null, bothWays: true, partitioned: true }];
  expect(activeFaults({ ...scene, links })).toMatchObject([{ description: "us-east-1 is cut off" }]);
  expect(formatPlaces("us-east-1 to asia-southeast1", scene)).toBe("us-east-1 to Singapore");
});
