// The name of a region, with a dot in its color.
import { type Markup, markup } from "./markup.ts";
import { type ColoredRegion, regionClass } from "./region-color.ts";

export interface RegionColors {
  readonly colors: readonly ColoredRegion[];
}

export function RegionLabel({ colors, region }: RegionColors & { readonly region: string }): Markup {
  return markup`<span class="region-label"><span class="dot ${regionClass(colors, region)}"></span>${region}</span>`;
}
