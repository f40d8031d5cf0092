// A sequence of an operator's commands and of host events, as data. Every subsequence is valid too, so that failures can be shrunk.
//
// A datacenter's name starts with the letter of its region: a1 to a4 are in the first primary region.
import {
  type DatacenterId,
  mustExist,
  type Prng,
  parseDatacenterId,
  parseRegion,
  type Region,
  times,
} from "@kvorum/base";
import { drawOne } from "@kvorum/cluster";
import { REGION_LEASE_REGIONS_MIN } from "@kvorum/replica";
import { createTopology, type Topology } from "@kvorum/wan";
import { z } from "zod";
import { FAULTS_MAX, LIVENESS_MS_MAX } from "../limits.ts";

const HOST_EVENTS = [
  "stop",
  "kill",
  "start",
  "wipe",
  "copy-disk",
  "roll-back",
  "clone",
  "boot-old-host",
  "lease-off",
  "partition",
  "isolate",
  "heal",
] as const;
/** Drawn only at the end of a sequence. */
const LOSSES = ["lose", "replace"] as const;
/** `remove` has --force. */
const COMMANDS = [
  "add",
  "rebuild",
  "promote",
  "remove",
  "remove-unforced",
  "failover",
  "force",
  "force-primary-down",
] as const;
const COPY_STEPS = ["backup", "archive", "restore"] as const;

const stepSchema = z.strictObject({
  kind: z.enum([...HOST_EVENTS, ...LOSSES, ...COMMANDS, ...COPY_STEPS]),
  /** A `datacenter` command runs once for each, in parallel. A failover goes to their region. */
  datacenters: z
    .array(
      z
        .string()
        .regex(/^[abc]\d$/)
        .transform(parseDatacenterId),
    )
    .min(1)
    .readonly(),
  /** Whether the operator waits for a command, leaves it running, or interrupts it after `pauseMs`. */
  ending: z.enum(["awaited", "overlapping", "interrupted"]),
  /** Until the next step. */
  pauseMs: z.number().min(0).max(LIVENESS_MS_MAX),
});

export const sequenceSchema = z.strictObject({
  steps: z.array(stepSchema).max(FAULTS_MAX).readonly(),
  /** The clients write only once after each step, so that the cluster is mostly idle. */
  isIdle: z.boolean(),
  /** During the repair, the operator takes stopped hosts for lost as long as `doctor` offers anything else. */
  startsHostsLast: z.boolean(),
});

export type Step = Readonly<z.output<typeof stepSchema>>;
export type Sequence = Readonly<z.output<typeof sequenceSchema>>;
export type HostEvent = (typeof HOST_EVENTS | typeof LOSSES)[number];
export type CommandKind = (typeof COMMANDS)[number];

const REGIONS: Readonly<Record<string, string>> = { a: "us-east4", b: "us-west1", c: "europe-west4" };
/** From within one round trip to longer than the region lease. */
const PAUSES_MS = [0, 40, 400, 2_000, 7_000, 7_000, 7_000, 13_000];
const OUTAGES: readonly Step["kind"][] = ["stop", "kill", "partition", "isolate"];
/** The steps that need an earlier step on the same datacenters to have an effect. */
const PRECEDED_BY: Partial<Record<Step["kind"], readonly Step["kind"][]>> = {
  start: ["stop", "kill"],
  "roll-back": ["copy-disk"],
  "boot-old-host": ["rebuild", "remove"],
  heal: ["partition", "isolate"],
  promote: ["add", "remove"],
  restore: ["backup", "archive"],
};
const LOSS_SHARE = 1 / 3;

export function isCommand(kind: Step["kind"]): kind is CommandKind {
  return COMMANDS.some((command) => command === kind);
}

export function regionOfName(datacenter: string): Region {
  return parseRegion(mustExist(REGIONS[datacenter.charAt(0)], `the region of ${datacenter}`));
}

/** The region of the first name is the primary one. */
export function topologyOfNames(names: readonly string[]): Topology {
  const regions = [...Map.groupBy(names.map(parseDatacenterId), regionOfName)].map(([region, datacenters]) => ({
    region,
    datacenters,
  }));
  // With its spare hosts, the primary region may have more places than a topology file allows voters.
  const firsts = regions.map(({ region, datacenters }) => ({ region, datacenters: datacenters.slice(0, 1) }));
  return {
    ...createTopology(
      { name: "random", primaryRegion: regions[0]?.region, regions: firsts },
      { source: "drawn topology" },
    ),
    regions,
  };
}

export function describeStep({ kind, datacenters, ending }: Step): string {
  return `${kind} ${datacenters.join(",")}${ending === "awaited" ? "" : ` (${ending})`}`;
}

/** One to three regions of one or three datacenters each, and 4 to 12 steps. A third of the sequences then lose hosts for good. */
export function drawSequence(random: Prng): { readonly topology: Topology; readonly sequence: Sequence } {
  const letters = Object.keys(REGIONS);
  const regions = letters
    .slice(0, drawOne(random, [1, 2, 2, 3, 3]))
    .map((letter) => namesIn(letter, drawOne(random, letter === "a" ? [1, 3] : [1, 1, 3])));
  const newcomers = letters.map((letter, i) =>
    namesIn(letter, 4)
      .slice(regions[i]?.length ?? 0)
      .slice(0, 3),
  );
  // Each seed leaves out some kinds, so that the others combine more often.
  const kinds = [...HOST_EVENTS, ...COMMANDS, ...COPY_STEPS].filter(
    (kind) => kind === "kill" || kind in PRECEDED_BY || random.float() < 0.6,
  );
  const steps: Step[] = [];
  for (const length = random.integer(4, 10); steps.length < length;) {
    const kind = drawKind(random, kinds, steps);
    const ending = isCommand(kind)
      ? drawOne(random, ["awaited", "awaited", "awaited", "overlapping", "interrupted"] as const)
      : "awaited";
    const pauseMs = ending === "awaited" ? drawOne(random, PAUSES_MS) : Math.round(2_000 * random.float() ** 3);
    steps.push({
      kind,
      datacenters: drawTargets(random, kind, kind === "add" ? newcomers : regions, steps),
      ending,
      pauseMs,
    });
  }
  return {
    topology: topologyOfNames(regions.flat()),
    sequence: {
      steps: withLoss(random.stream("loss"), withFailovers(random.stream("failovers"), steps, regions), regions),
      isIdle: random.float() < 0.25,
      startsHostsLast: random.float() < 0.5,
    },
  };
}

/**
 * A forced failover needs a lost primary region and the right flag, which independent draws rarely combine. So the operator often reacts
 * to that loss as the runbook says. Some clusters also begin with a setting that an earlier recovery has left.
 */
function withFailovers(
  random: Prng,
  steps: readonly Step[],
  [primary = [], ...others]: readonly (readonly DatacenterId[])[],
): readonly Step[] {
  const stepOf = (kind: Step["kind"], datacenters: readonly DatacenterId[]): Step => ({
    kind,
    datacenters,
    ending: "awaited",
    pauseMs: drawOne(random, PAUSES_MS),
  });
  const mayHaveLease = others.length + 1 >= REGION_LEASE_REGIONS_MIN;
  const losesPrimary = ({ kind, datacenters }: Step): boolean =>
    OUTAGES.includes(kind) && primary.every((name) => datacenters.includes(name));
  const lostAt = steps.findIndex(losesPrimary);
  const first = mayHaveLease && random.float() < 0.3 ? [stepOf("lease-off", primary)] : [];
  const reaction =
    lostAt >= 0 && others.length > 0 && random.float() < 0.5
      ? [stepOf(mayHaveLease ? "force" : "force-primary-down", drawOne(random, others).slice(0, 1))]
      : [];
  return [...first, ...steps.toSpliced(lostAt + 1, 0, ...reaction)];
}

/** Some of the lost hosts may be replaced. Half of these sequences are short, so that the loss meets a healthy cluster too. */
function withLoss(
  random: Prng,
  steps: readonly Step[],
  regions: readonly (readonly DatacenterId[])[],
): readonly Step[] {
  if (random.float() >= LOSS_SHARE) {
    return steps;
  }
  const stepOf = (kind: Step["kind"], datacenters: readonly DatacenterId[]): readonly Step[] =>
    datacenters.length === 0 ? [] : [{ kind, datacenters, ending: "awaited", pauseMs: drawOne(random, PAUSES_MS) }];
  const drawPart = (names: readonly DatacenterId[], shares: readonly number[]): readonly DatacenterId[] => {
    const share = drawOne(random, shares);
    return names.filter(() => random.float() < share);
  };
  const drawn = regions.flatMap((names, i) => drawPart(names, i === 0 ? [0.5, 0.7, 1] : [0, 0, 0.5, 0.5, 1]));
  const lost = drawn.length > 0 ? drawn : [drawOne(random, regions.flat())];
  const earlier = random.float() < 0.5 ? steps : steps.slice(0, random.integer(0, 3));
  return [...earlier, ...stepOf("lose", lost), ...stepOf("replace", drawPart(lost, [0, 0, 0.5, 1]))];
}

/** Commands and host events mostly alternate, since an operator acts when something has failed. */
function drawKind(random: Prng, kinds: readonly Step["kind"][], steps: readonly Step[]): Step["kind"] {
  const last = steps.at(-1)?.kind;
  const weightOf = (kind: Step["kind"]): number => {
    if (kind in PRECEDED_BY) {
      return precedingSteps(kind, steps).length > steps.filter((step) => step.kind === kind).length ? 4 : 0;
    }
    const isCommandDue = last !== undefined && OUTAGES.includes(last);
    return (isCommandDue ? isCommand(kind) && kind !== "add" : OUTAGES.includes(kind) || kind === "copy-disk") ? 4 : 1;
  };
  return drawOne(
    random,
    kinds.flatMap((kind) => times(weightOf(kind), () => kind)),
  );
}

/** Some datacenters of one region: often that of an earlier step, or the first primary region. */
function drawTargets(
  random: Prng,
  kind: Step["kind"],
  regions: readonly (readonly DatacenterId[])[],
  steps: readonly Step[],
): readonly DatacenterId[] {
  const isFailover = kind === "failover" || kind.startsWith("force");
  const added = steps.filter((step) => step.kind === "add").map(({ datacenters }) => datacenters);
  const touched = steps.flatMap(({ datacenters }) =>
    regions.filter((names) => names.some((name) => datacenters.includes(name))),
  );
  const likely = isFailover ? [...regions.slice(1), ...regions.slice(1)] : [...regions.slice(0, 1), ...touched];
  const group =
    kind in PRECEDED_BY
      ? drawOne(random, precedingSteps(kind, steps)).datacenters
      : drawOne(random, [...regions, ...added, ...likely]);
  const first = drawOne(random, group);
  const share = isFailover ? 0 : drawOne(random, [0, 0, 0.5, 1, 1]);
  return group.filter((name) => name === first || random.float() < share);
}

function precedingSteps(kind: Step["kind"], steps: readonly Step[]): readonly Step[] {
  return steps.filter((step) => PRECEDED_BY[kind]?.includes(step.kind));
}

function namesIn(letter: string, count: number): readonly DatacenterId[] {
  return Array.from({ length: count }, (_, i) => parseDatacenterId(`${letter}${i + 1}`));
}
