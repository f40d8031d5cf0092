// The entries of the fault menu for a datacenter, region or link.
import type { DatacenterId, Region } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { placeOf, type Topology } from "@kvorum/wan";
import type { Scene } from "../../protocol/scene.ts";
import { behindOf, ROLE_HINTS, ROLE_LABELS } from "../labels/place-labels.ts";

/** What was clicked. */
export type Target =
  | { readonly kind: "datacenter"; readonly datacenter: DatacenterId }
  | { readonly kind: "region"; readonly region: Region }
  | { readonly kind: "link"; readonly a: Region; readonly b: Region };

export interface Choice {
  readonly label: string;
  readonly action: FaultAction;
  /** Asked before it is done; null: it can be undone. */
  readonly warning: string | null;
}

/** Choices that differ in how much, or in which way. */
export interface MenuEntry {
  readonly title: string;
  /** What it means for somebody who has never done it. */
  readonly hint: string;
  readonly choices: readonly Choice[];
}

const RTT_CHOICES_MS = [300, 1_000, 3_000];
const LOSS_CHOICES_PERCENT = [5, 20, 50];
const BANDWIDTH_CHOICES = [
  { label: "1 MB/s", bytesPerSecond: 1_000_000 },
  { label: "100 kB/s", bytesPerSecond: 100_000 },
  { label: "10 kB/s", bytesPerSecond: 10_000 },
];
const FLUSH_CHOICES_MS = [20, 200];

export function targetName(target: Target): string {
  switch (target.kind) {
    case "datacenter":
      return target.datacenter;
    case "region":
      return placeOf(target.region);
    case "link":
      return `${placeOf(target.a)} – ${placeOf(target.b)}`;
  }
}

/** What it is at this moment. */
export function aboutTarget(target: Target, scene: Scene): string {
  if (target.kind !== "datacenter") {
    return target.kind === "region" ? behindOf(scene, target.region).says : "";
  }
  const found = scene.datacenters.find(({ datacenter }) => datacenter === target.datacenter);
  return found === undefined ? "" : `${ROLE_LABELS[found.part]}: ${ROLE_HINTS[found.part]}`;
}

export function menuOf(target: Target, scene: Scene, topology: Topology): readonly MenuEntry[] {
  switch (target.kind) {
    case "datacenter":
      return datacenterMenu(target.datacenter, scene);
    case "region":
      return regionMenu(target.region, scene, topology);
    case "link":
      return linkMenu(target);
  }
}

function datacenterMenu(datacenter: DatacenterId, scene: Scene): readonly MenuEntry[] {
  const found = scene.datacenters.find((one) => one.datacenter === datacenter);
  const isVoter = found?.part === "voter" || found?.part === "leader";
  return [
    ...cutEntries(datacenter, "It runs, and nobody hears of it."),
    ...processEntries([datacenter], [found?.state ?? "up"]),
    ...(isVoter && found.state === "up" ? [leadEntry(datacenter, found.part === "leader")] : []),
    ...linkEntries(datacenter, null),
    diskEntry([datacenter], scene),
    wipeEntry([datacenter], scene),
  ];
}

function regionMenu(region: Region, scene: Scene, topology: Topology): readonly MenuEntry[] {
  const datacenters = topology.regions.find((placement) => placement.region === region)?.datacenters ?? [];
  if (datacenters.length === 0) {
    return [...cutEntries(region, "Its clients reach no datacenter."), ...linkEntries(region, null)];
  }
  const states = scene.datacenters.filter((one) => one.region === region).map(({ state }) => state);
  return [
    ...cutEntries(region, "It runs, and no other region hears of it."),
    ...(region === scene.primaryRegion ? [] : [primaryEntry(region, scene)]),
    ...processEntries(datacenters, states),
    ...linkEntries(region, null),
    diskEntry(datacenters, scene),
    wipeEntry(datacenters, scene),
  ];
}

function linkMenu({ a, b }: { readonly a: Region; readonly b: Region }): readonly MenuEntry[] {
  const [nameA, nameB] = [placeOf(a), placeOf(b)];
  return [
    {
      title: "Cut",
      hint: "Nothing gets through.",
      choices: [
        sure("Both ways", { kind: "partition", a, b, oneWay: false }),
        sure(`${nameA} → ${nameB}`, { kind: "partition", a, b, oneWay: true }),
        sure(`${nameB} → ${nameA}`, { kind: "partition", a: b, b: a, oneWay: true }),
      ],
    },
    ...linkEntries(a, b),
  ];
}

function cutEntries(place: string, hint: string): readonly MenuEntry[] {
  const choices = [
    sure("Both ways", { kind: "partition", a: place, b: null, oneWay: false }),
    sure("It can only hear", { kind: "partition", a: place, b: null, oneWay: true }),
  ];
  return [{ title: "Cut off", hint, choices }];
}

function linkEntries(a: string, b: string | null): readonly MenuEntry[] {
  return [
    {
      title: "Slow down",
      hint: "There and back takes this long.",
      choices: RTT_CHOICES_MS.map((rttMs) => sure(msText(rttMs), { kind: "slow-link", a, b, rttMs })),
    },
    {
      title: "Lose packets",
      hint: "They are sent again, and arrive late.",
      choices: LOSS_CHOICES_PERCENT.map((percent) => sure(`${percent} %`, { kind: "loss", a, b, percent })),
    },
    {
      title: "Make narrow",
      hint: "So much gets through, the rest waits.",
      choices: BANDWIDTH_CHOICES.map(({ label, bytesPerSecond }) =>
        sure(label, { kind: "bandwidth", a, b, bytesPerSecond }),
      ),
    },
    { title: "Heal", hint: "As it was.", choices: [sure("Heal", { kind: "heal", a, b })] },
  ];
}

/** What fits those that run, are frozen, or are gone. */
function processEntries(
  datacenters: readonly DatacenterId[],
  states: readonly Scene["datacenters"][number]["state"][],
): readonly MenuEntry[] {
  const isPaused = states.includes("paused");
  const isGone = states.includes("gone");
  const runs = states.some((state) => state !== "paused" && state !== "gone");
  return [
    ...(isPaused ? [entry("Resume", "Goes on as if nothing had happened.", { kind: "resume", datacenters })] : []),
    ...(isGone
      ? [entry("Start", "With what is on its disk.", { kind: "restart", datacenters, stopFirst: false })]
      : []),
    ...(runs
      ? [
          entry("Pause", "Frozen, not stopped: its memory stays.", { kind: "pause", datacenters }),
          entry("Kill", "Ends at once; what was not on disk is gone.", { kind: "kill", datacenters }),
          entry("Restart", "Stopped in order, and started again.", { kind: "restart", datacenters, stopFirst: true }),
        ]
      : []),
  ];
}

function leadEntry(datacenter: DatacenterId, isLeader: boolean): MenuEntry {
  return isLeader
    ? entry("Hand over the lead", "Another voter takes the writes.", { kind: "transfer-leadership", to: null })
    : entry("Give it the lead", "It takes the writes from then on.", { kind: "transfer-leadership", to: datacenter });
}

function diskEntry(datacenters: readonly DatacenterId[], scene: Scene): MenuEntry {
  const slower = FLUSH_CHOICES_MS.map((flushMs) =>
    sure(`+${msText(flushMs)}`, { kind: "slow-disk", datacenters, flushMs }),
  );
  const isSlow = chosenOf(datacenters, scene).some(({ flushMs }) => flushMs !== null);
  const asBefore = isSlow ? [sure("As it was", { kind: "slow-disk", datacenters, flushMs: null })] : [];
  return { title: "Slow disk", hint: "Every write to it takes longer.", choices: [...slower, ...asBefore] };
}

function wipeEntry(datacenters: readonly DatacenterId[], scene: Scene): MenuEntry {
  const voters = scene.datacenters.filter(({ part }) => part === "leader" || part === "voter");
  const wiped = chosenOf(datacenters, scene).filter((one) => voters.includes(one));
  const consequence =
    2 * wiped.length > voters.length
      ? "Most voters are among them: writes stop, until you move them by force to another region."
      : "What was there is fetched from the others again.";
  const warning = `Everything on the disk of ${datacenters.join(", ")} is deleted. ${consequence}`;
  return {
    title: "Wipe",
    hint: "Its disk is emptied.",
    choices: [{ label: "Wipe…", action: { kind: "wipe", datacenters }, warning }],
  };
}

function chosenOf(datacenters: readonly DatacenterId[], scene: Scene): Scene["datacenters"] {
  return scene.datacenters.filter(({ datacenter }) => datacenters.some((one) => one === datacenter));
}

function primaryEntry(region: Region, scene: Scene): MenuEntry {
  const [name, primary] = [placeOf(region), placeOf(scene.primaryRegion)];
  const behind = scene.regions.find((one) => one.region === region)?.lagEntries ?? null;
  const known =
    behind === null || behind === 0 ? "" : ` It is ${behind} ${behind === 1 ? "entry" : "entries"} behind now.`;
  return {
    title: `Move the writes to ${name}`,
    hint: `In order if ${primary} answers; by force if it is lost.`,
    choices: [
      sure("In order", { kind: "failover", to: region, force: false }),
      {
        label: "By force…",
        action: { kind: "failover", to: region, force: true },
        warning: `${name} goes on with what it has. Writes that ${primary} confirmed and ${name} has not received are lost.${known}`,
      },
    ],
  };
}

function entry(title: string, hint: string, action: FaultAction): MenuEntry {
  return { title, hint, choices: [sure(title, action)] };
}

function sure(label: string, action: FaultAction): Choice {
  return { label, action, warning: null };
}

function msText(ms: number): string {
  return ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`;
}
