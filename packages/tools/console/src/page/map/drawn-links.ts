// Chooses the links that the map draws, and places their labels. The table of places has every link.
import { formatRoughMs } from "@kvorum/base";
import { type Box, isFree } from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import type { RoundTripsMs } from "../../protocol/round-trips.ts";
import type { Scene } from "../../protocol/scene.ts";
import { describeLinkState, type LinkState, linkStateOf } from "./link-state.ts";
import type { MapLayout, PlacedLink } from "./map-layout.ts";

export interface DrawnLink extends PlacedLink {
  readonly state: LinkState;
  /** `idle`: between two replica regions, which exchange no log. */
  readonly kind: (typeof KINDS)[number];
  /** Its faults, or else its round trip. */
  readonly text: string;
  /** Null if there is no space for it on the link. */
  readonly label: LinkLabel | null;
}

interface LinkLabel extends Box {
  /** A dot shows its text only on hover. */
  readonly isDot: boolean;
}

interface Network extends Pick<Scene, "primaryRegion" | "links"> {
  readonly topology: Topology;
  readonly roundTripsMs: RoundTripsMs;
}

/** In the order in which their labels get space. */
const KINDS = ["faulty", "replicating", "idle"] as const;
/** The number of links grows with the square of the regions. */
const REGIONS_WITH_ALL_LINKS_MAX = 4;
/** Candidate label positions, from the middle of a link outwards. */
const LABEL_SHARES = Array.from({ length: 33 }, (_, i) => 0.5 + (i % 2 === 0 ? 1 : -1) * Math.ceil(i / 2) * 0.025);
const LABEL = { height: 24, padding: 8, characterWidth: 6.6 };

/** In the order of the layout's links. */
export function drawnLinksOf(layout: MapLayout, network: Network): readonly DrawnLink[] {
  const links = layout.links
    .filter((link) => layout.regions.length <= REGIONS_WITH_ALL_LINKS_MAX || isNotable(link, network))
    .map((link) => described(link, network));
  // A short link has the fewest places for its label.
  const inOrder = links.toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) || lengthOf(a) - lengthOf(b));
  const labels = new Map<PlacedLink, LinkLabel>();
  for (const link of inOrder) {
    const taken = [...layout.taken, ...labels.values()];
    const label = candidatesOf(link).find((box) => isFree(box, taken, layout));
    if (label !== undefined) {
      labels.set(link, label);
    }
  }
  return links.map((link) => ({ ...link, label: labels.get(link) ?? null }));
}

/** A link of the primary region, or one that a fault names: not every link of a region that is cut off. */
function isNotable({ a, b }: PlacedLink, { topology, primaryRegion, links }: Network): boolean {
  const named = links.filter(({ to }) => to !== null);
  const faults = describeLinkState(linkStateOf(named, topology, { a: a.region, b: b.region }), { a, b });
  return a.region === primaryRegion || b.region === primaryRegion || faults !== "";
}

/** The text where it fits, or else a dot. An idle link has only a dot. */
function candidatesOf({ arc, kind, text }: Omit<DrawnLink, "label">): readonly LinkLabel[] {
  const { height, padding, characterWidth } = LABEL;
  const dot = { width: height, height, isDot: true };
  const forms =
    kind === "idle" ? [dot] : [{ width: text.length * characterWidth + padding, height, isDot: false }, dot];
  return forms.flatMap((form) => LABEL_SHARES.map((share) => ({ ...arc.pointAt(share), ...form })));
}

function described(
  link: PlacedLink,
  { topology, roundTripsMs, primaryRegion, links }: Network,
): Omit<DrawnLink, "label"> {
  const [a, b] = [link.a.region, link.b.region];
  const state = linkStateOf(links, topology, { a, b });
  const faults = describeLinkState(state, link);
  if (faults !== "") {
    return { ...link, state, kind: "faulty", text: faults };
  }
  const rttMs = roundTripsMs[a]?.[b] ?? null;
  const kind = a === primaryRegion || b === primaryRegion ? "replicating" : "idle";
  return { ...link, state, kind, text: rttMs === null ? "link" : formatRoughMs(rttMs) };
}

function lengthOf({ a, b }: PlacedLink): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}
