// A request profile as one HTML file, for `kvorum dev --out`.

import { formatCount, formatMs } from "@kvorum/base";
import { type Markup, markup, ScrollArea } from "@kvorum/drawing";
import { renderStaticPage } from "@kvorum/drawing/static-page";
import type { Profile } from "../profile.ts";
import { FindingList } from "./finding-list.ts";
import { RequestLine } from "./labels.ts";
import { RouteTable } from "./route-table.ts";
import { Waterfall } from "./waterfall.ts";

const UTC_TIME = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "long", timeZone: "UTC" });

export function renderProfilePage(profile: Profile): string {
  const command = profile.command.join(" ");
  const requests = profile.routes.reduce((sum, route) => sum + route.requests, 0);
  return renderStaticPage(
    `${command} · kvorum dev`,
    markup`<header>
<h1>Request profile</h1>
<p class="muted"><code>${command}</code> · ${formatCount(requests, "request")} in ${formatMs(profile.durationMs)} · ${UTC_TIME.format(profile.startedAtMs)}</p>
</header>
${requests === 0 ? markup`<p>No request made a KV call, so nothing was checked.</p>` : sections(profile)}`,
  );
}

function sections(profile: Profile): Markup {
  const colors = profile.regions.map((region) => ({ region, datacenters: [] }));
  const requests = profile.requests
    .toSorted((a, b) => b.kvMs - a.kvMs)
    .map(
      (request, i) => markup`<details open=${i === 0}>
<summary>${RequestLine({ request, colors })}</summary>
${ScrollArea({ name: `Calls of request ${request.id}`, children: Waterfall({ request }) })}
</details>`,
    );
  return markup`<section class="pane">
<header><h2>Routes</h2><span class="muted">median duration by region</span></header>
${ScrollArea({ name: "Routes", children: RouteTable({ profile, colors }) })}
</section>
<section class="pane"><header><h2>Findings</h2></header>${FindingList(profile)}</section>
<section class="pane"><header><h2>Recent requests</h2><span class="muted">most KV time first</span></header>${requests}</section>`;
}
