// One colour per region, the same in every report and in the console; style.css defines them for light, dark and print.
// Datacenters use their region's colour, and differ by line style.
import { CLOUD_REGIONS, placeOf } from "@kvorum/wan";

/** A region with its datacenters; a client-only region has none. */
export interface ColoredRegion {
  readonly region: string;
  readonly datacenters: readonly string[];
}

/** Colours that style.css defines. Further regions repeat them in other shades. */
const REGION_COLORS = 8;
const SHADES = 4;
/** Line styles that style.css defines; the first is solid. */
const LINE_STYLES = 4;

/** The places of `deploy` and the most used others get the unshaded colours. The other places follow. */
const FIRST_PLACES = ["Virginia", "Frankfurt", "Singapore", "Tokyo", "São Paulo", "Mumbai", "Ireland", "Oregon"];
const PLACES = [...new Set([...FIRST_PLACES, ...CLOUD_REGIONS.map(placeOf)])];

/** The class that gives a region its colour. It depends on the other regions only if one of them would have the same. */
export function regionClass(regions: readonly ColoredRegion[], region: string): string {
  const position = positionsOf(regions).get(region) ?? ownPositionOf(region);
  const shade = Math.floor(position / REGION_COLORS) % SHADES;
  return `series-${(position % REGION_COLORS) + 1}${shade === 0 ? "" : ` shade-${shade}`}`;
}

/** The class of a datacenter's lines: its region's colour, with its own line style. */
export function datacenterClass(
  regions: readonly ColoredRegion[],
  datacenter: string,
  { skippedStyles = 0 }: { readonly skippedStyles?: number } = {},
): string {
  const home = regions.find(({ datacenters }) => datacenters.includes(datacenter));
  const position = home?.datacenters.indexOf(datacenter) ?? 0;
  return `${regionClass(regions, home?.region ?? "")} line-${(position % (LINE_STYLES - skippedStyles)) + skippedStyles + 1}`;
}

/** Of regions with the same colour, one with datacenters keeps it, and the others take colours that are left. */
function positionsOf(regions: readonly ColoredRegion[]): ReadonlyMap<string, number> {
  const names = regions
    .toSorted(
      (a, b) => Math.sign(b.datacenters.length) - Math.sign(a.datacenters.length) || (a.region < b.region ? -1 : 1),
    )
    .map(({ region }) => region);
  const own = names.map(ownPositionOf);
  const free = Array.from({ length: REGION_COLORS * SHADES }, (_, i) => i).filter((it) => !own.includes(it));
  return new Map(own.map((it, i) => [names[i] ?? "", own.indexOf(it) === i ? it : (free.shift() ?? it)]));
}

function ownPositionOf(region: string): number {
  const known = PLACES.indexOf(placeOf(region));
  return known === -1
    ? [...region].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % REGION_COLORS
    : known % (REGION_COLORS * SHADES);
}
