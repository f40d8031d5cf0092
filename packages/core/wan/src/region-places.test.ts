import { expect, test } from "vitest";
import { createLatencyMatrix } from "./latency-matrix.ts";
import { createTopology } from "./parse-topology.ts";
import { findPreset } from "./presets.ts";
import { CLOUD_REGIONS, distanceKm, findRegionPlace, placeOf } from "./region-places.ts";
import { ESTIMATE_ERROR_PERCENT, estimateRttMs, findMeasuredRttMs, MEASURED_REGIONS } from "./region-rtt.ts";

/** The speed of light in optical fibre, in km per ms. */
const KM_PER_MS = 200;

test("region places: every measured region has one, and a custom region keeps its name", () => {
  for (const region of MEASURED_REGIONS) {
    expect(findRegionPlace(region), region).toBeDefined();
  }
  expect(placeOf("asia-southeast1")).toBe("Singapore");
  expect([placeOf("moon"), findRegionPlace("moon")]).toEqual(["moon", undefined]);
});

test("region places: no measured round trip is faster than light", () => {
  const deploy = findPreset("deploy");
  const { findRttMs } = createLatencyMatrix(deploy ?? expect.unreachable("there is a preset deploy"));
  for (const a of MEASURED_REGIONS) {
    for (const b of MEASURED_REGIONS.filter((other) => other > a)) {
      const [from, to] = [findRegionPlace(a), findRegionPlace(b)];
      if (from !== undefined && to !== undefined) {
        expect((findRttMs(a, b) ?? 0) * KM_PER_MS, `${a} ${b}`).toBeGreaterThan(2 * distanceKm(from, to) * 0.98);
      }
    }
  }
});

test("region places: the stated error of an estimate is that over the measured table", () => {
  const errors = MEASURED_REGIONS.flatMap((a) =>
    MEASURED_REGIONS.filter((b) => b > a).map((b) =>
      Math.abs(Number(estimateRttMs(a, b)) / Number(findMeasuredRttMs(a, b)) - 1),
    ),
  ).sort((a, b) => a - b);
  const [median, p90, max] = [39, 70, 77].map((rank) => Math.round(100 * Number(errors[rank])));
  expect(errors).toHaveLength(78);
  expect(ESTIMATE_ERROR_PERCENT).toMatchObject({ median, p90, max });
});

test("region places: regions of any cloud need no links, and estimates are marked", () => {
  const regions = CLOUD_REGIONS.slice(-28).concat("us-east-1", "westeurope");
  const { settings } = createLatencyMatrix(
    createTopology(
      {
        name: "many",
        primaryRegion: "us-east-1",
        regions: regions.map((region) => ({ region, datacenters: [`${region}-a`] })),
      },
      { source: "test" },
    ),
  );
  expect(settings("us-east-1", "westeurope")).toMatchObject({
    rttMs: findMeasuredRttMs("us-east4", "europe-west4"),
    isEstimated: false,
  });
  // Sydney and Auckland are 2,160 km apart.
  expect(settings("australia-southeast1", "newzealandnorth")).toMatchObject({
    rttMs: expect.closeTo(36.6, 0),
    isEstimated: true,
  });
});
