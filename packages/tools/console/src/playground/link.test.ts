import { mustExist } from "@kvorum/base";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import type { Moment } from "../protocol/channel.ts";
import { FRAGMENT_CHARACTERS_MAX, RECORDING_MS_MAX } from "./limits.ts";
import { fragmentOf, isMomentFragment, momentOf, valueOfFragment } from "./link.ts";
import { parseMoment } from "./parse-moment.ts";

const MOMENT: Moment = {
  topology: "deploy",
  seed: 7,
  acts: [
    { id: 1, atMs: 0.5, act: { kind: "set", client: "a", region: "us-east4", key: "cart", value: "ä→<img src=x>" } },
    { id: 2, atMs: 900, act: { kind: "fault", action: { kind: "partition", a: "us-east4", b: null, oneWay: true } } },
  ],
  atMs: 1_234.5,
};
const DEPLOY = mustExist(findPreset("deploy"), "the preset");

test("link: opening it restores the same moment", async () => {
  const fragment = await fragmentOf(MOMENT);
  expect(isMomentFragment(fragment)).toBe(true);
  expect(fragment).toMatch(/^moment=[\w-]+$/);
  expect(fragment.length).toBeLessThan(400);
  expect(parseMoment(await valueOfFragment(fragment))).toEqual(MOMENT);
});

test("link: one of release 0.12.0 opens", async () => {
  const fragment =
    "moment=Xc1NSgNBFATgq0itX8LkD_Gh3sC1C3Hx0vMcmnS6h_4Rh6G3OUDOkJt4E08iMxJBt1VFfSNy6IML3QBGq70LAwhJtQXfEsTkBH4ZYVvwiiD5KYGb5W6uwCMO1rdgJM0gGGfVZzAEhKidDR6MkhYqKW9BOOjkGInT-l1cUTA-L1-n8709djcpmoePR9RKP-L6Kt41zX_xTYqbXsTkmfkteonZzhlB_vJ7sC_OEYLXZxnAORattb5endV6s13u6jc";
  expect(parseMoment(await valueOfFragment(fragment))).toEqual(MOMENT);
});

test("link: names a preset, and embeds any other topology", async () => {
  const time = { atMs: 5, endMs: 9, speed: 1, isVirtual: true, traceHash: null };
  const world = { mode: "sim", topology: DEPLOY, roundTripsMs: {}, seed: 3 } as const;
  expect(momentOf({ ...world, preset: "deploy" }, time, [])).toEqual({
    topology: "deploy",
    seed: 3,
    acts: [],
    atMs: 5,
  });
  const own = momentOf(world, time, []);
  expect(parseMoment(await valueOfFragment(await fragmentOf(own)))).toEqual(own);
});

test.each([
  ["cut off", async () => (await fragmentOf(MOMENT)).slice(0, -20), /may have been truncated/],
  ["no base64", async () => "moment=%%%", /may have been truncated/],
  ["too long", async () => `moment=${"A".repeat(FRAGMENT_CHARACTERS_MAX)}`, /the link is too long/],
  ["small, and without end when unfolded", () => deflated("0".repeat(20_000_000)), /decompresses to more than/],
])("link: one that is %s is refused in words", async (_what, fragment, description) => {
  await expect(fragment().then(valueOfFragment)).rejects.toThrow(description);
});

test("link: a long value opens again, and a session that no link can hold is refused", async () => {
  const writing = (value: string): Moment => ({
    ...MOMENT,
    acts: [{ id: 1, atMs: 0, act: { kind: "set", client: "a", region: "us-east4", key: "cart", value } }],
  });
  const long = writing("v".repeat(60_000));
  expect(parseMoment(await valueOfFragment(await fragmentOf(long)))).toEqual(long);
  await expect(fragmentOf(writing("v".repeat(300_000)))).rejects.toThrow("too long for a link");
});

test.each([
  ["no moment", [], /the link is invalid/],
  ["a recording without end", { ...MOMENT, atMs: RECORDING_MS_MAX + 1 }, /atMs/],
  ["an act that there is not", { ...MOMENT, acts: [{ id: 1, atMs: 0, act: { kind: "explode" } }] }, /acts\[0\]/],
  ["a speed that there is not", { ...MOMENT, speed: 1_000 }, /speed/],
  ["a name that is none", { ...MOMENT, acts: [killing("<b>")] }, /<b>/],
])("link: one that holds %s is refused, and says why", (_what, value, description) => {
  expect(() => parseMoment(value)).toThrow(description);
});

function killing(datacenter: string): unknown {
  return { id: 1, atMs: 0, act: { kind: "fault", action: { kind: "kill", datacenters: [datacenter] } } };
}

async function deflated(text: string): Promise<string> {
  const bytes = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"))).bytes();
  return `moment=${Buffer.from(bytes).toString("base64url")}`;
}
