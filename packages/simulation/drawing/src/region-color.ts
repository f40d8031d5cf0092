// One colour per region, consistent across all drawings of a cluster; style.css defines them for light, dark and print.
// Datacenters use their region's colour, and differ by line style.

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

/** The class that gives a region its colour. @param regions all regions, always in the same order */
export function regionClass(regions: readonly ColoredRegion[], region: string): string {
  const position = Math.max(
    0,
    regions.findIndex((one) => one.region === region),
  );
  const shade = Math.floor(position / REGION_COLORS) % SHADES;
  return `series-${(position % REGION_COLORS) + 1}${shade === 0 ? "" : ` shade-${shade}`}`;
}

/** The class of a datacenter's lines: its region's colour, with its own line style. */
export function datacenterClass(regions: readonly ColoredRegion[], datacenter: string): string {
  const home = regions.find(({ datacenters }) => datacenters.includes(datacenter));
  const position = home?.datacenters.indexOf(datacenter) ?? 0;
  return `${regionClass(regions, home?.region ?? "")} line-${(position % LINE_STYLES) + 1}`;
}
