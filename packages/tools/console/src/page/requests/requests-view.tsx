// The Requests view: the profile of the application that `kvorum dev` runs.

import { formatMs } from "@kvorum/base";
import { RaceFindings, type RegionColors, RegionLabel } from "@kvorum/drawing";
import { FindingList, RequestLine, RouteTable, Waterfall } from "@kvorum/profile/drawing";
import { placeOf } from "@kvorum/wan";
import { useState } from "preact/hooks";
import type { ProfileOverview, RequestOverview } from "../../protocol/api.ts";
import type { Failure } from "../../protocol/update.ts";
import { type ApiClient, failureOf } from "../api/api-client.ts";
import { type QueryContext, useQuery } from "../api/use-query.ts";
import { Alert, Pane } from "../shell/pane.tsx";

export function RequestsView({ context, colors: clusterColors }: RegionColors & { readonly context: QueryContext }) {
  const { data: profile, error } = useQuery(context, "getProfile", {});
  // The application may also run in regions without a datacenter.
  const others = profile?.regions.filter((name) => !clusterColors.some(({ region }) => region === name)) ?? [];
  const colors = [...clusterColors, ...others.map((region) => ({ region, datacenters: [] }))];
  return (
    <>
      <Alert failure={error} />
      {profile === null && (
        <div class="requests-intro">
          <h2>Profile your application's requests</h2>
          <p>Run one copy of your application per region, then open the console URL that it prints:</p>
          <pre>npx kvorum dev -- deno run -A main.ts</pre>
          <p class="muted">
            This view then shows each route's latency by region, every KV call of a request, and the lines that cause
            extra round trips or stale reads.
          </p>
        </div>
      )}
      {profile?.routes.length === 0 && (
        <div class="requests-intro">
          <h2>Waiting for the first request</h2>
          <pre>{profile.command.join(" ")}</pre>
          <p class="muted">
            Open one of the application URLs that kvorum dev printed. Requests that make a KV call appear here.
          </p>
        </div>
      )}
      {profile && profile.routes.length > 0 && <RacesPane context={context} />}
      {profile && profile.routes.length > 0 && <ProfilePanes api={context.api} profile={profile} colors={colors} />}
    </>
  );
}

interface PanesProps extends RegionColors {
  readonly api: ApiClient;
}

function ProfilePanes({ api, profile, colors }: PanesProps & { readonly profile: ProfileOverview }) {
  const [filter, setFilter] = useState<RequestFilter>({ text: "", route: null });
  const [selected, select] = useState<RequestOverview | null>(null);
  const [frozen, freeze] = useState<readonly RequestOverview[] | null>(null);
  const requests = filterRequests(frozen ?? profile.requests, filter).reverse();
  // By KV time: the slowest request is often the one that waited for a compiler.
  const shown = selected ?? requests.toSorted((a, b) => b.kvMs - a.kvMs)[0];
  const applyFilter = (change: Partial<RequestFilter>): void => {
    setFilter({ ...filter, ...change });
    select(null);
  };
  const routeButton = (route: string, text = "") => (
    <button type="button" class="link-button" onClick={() => applyFilter({ route, text })}>
      {route}
    </button>
  );
  const controls = (
    <>
      <FilterControls filter={filter} onChange={applyFilter} />
      <button type="button" onClick={() => freeze(frozen === null ? profile.requests : null)}>
        {frozen === null ? "Pause" : "Resume"}
      </button>
    </>
  );
  return (
    <>
      <div class="pane-grid requests-totals">
        <Pane name="Routes" header={<span class="muted">median duration by region</span>}>
          <RouteTable profile={profile} colors={colors} renderRoute={routeButton} />
        </Pane>
        <Pane name="Findings" header={<span class="tag">{profile.findings.length}</span>}>
          <FindingList findings={profile.findings} renderRoute={({ route, frames }) => routeButton(route, frames[0])} />
        </Pane>
      </div>
      <div class="pane-grid requests-recent">
        <Pane name="Recent requests" title="Recent" header={controls}>
          {requests.length === 0 && <p class="empty">No recent request matches the filter.</p>}
          {requests.map((request) => (
            <button
              key={request.id}
              type="button"
              class="request-row selectable"
              aria-current={request.id === shown?.id}
              onClick={() => select(request)}
            >
              <RequestLine request={request} colors={colors} />
            </button>
          ))}
        </Pane>
        {shown && <WaterfallPane api={api} request={shown} colors={colors} />}
      </div>
    </>
  );
}

interface FilterProps {
  readonly filter: RequestFilter;
  readonly onChange: (change: Partial<RequestFilter>) => void;
}

function FilterControls({ filter: { route, text }, onChange }: FilterProps) {
  return (
    <>
      {route !== null && (
        <button type="button" class="tag" title="Show all routes" onClick={() => onChange({ route: null, text: "" })}>
          {route} ×
        </button>
      )}
      <input
        type="search"
        class="request-filter"
        aria-label="Filter requests"
        placeholder="Filter by path, region, status"
        value={text}
        onInput={(event) => onChange({ text: event.currentTarget.value })}
      />
    </>
  );
}

function WaterfallPane({ api, request, colors }: PanesProps & { readonly request: RequestOverview }) {
  const { data, error } = useQuery({ api, mode: "once" }, "getRequest", { id: request.id });
  const header = (
    <>
      <RegionLabel colors={colors} region={request.region} />
      <span class="muted push-right">{new Date(request.startedAtMs).toLocaleTimeString()}</span>
      <strong>{formatMs(request.durationMs)}</strong>
    </>
  );
  return (
    <Pane name="Waterfall" title={request.name} header={header} error={error}>
      {data === null && <p class="empty">The calls of this request were discarded to make space for newer ones.</p>}
      {data && <Waterfall request={data} />}
    </Pane>
  );
}

export interface RequestFilter {
  /** Every word must occur in the name, route, region, status or a finding's source lines. Ignores case. */
  readonly text: string;
  /** Exactly this route; null: any. */
  readonly route: string | null;
}

/** The filter of the request list. */
function filterRequests(requests: readonly RequestOverview[], filter: RequestFilter): RequestOverview[] {
  const words = filter.text.toLowerCase().split(/\s+/);
  return requests.filter(({ name, route, region, status, failed, findings }) => {
    const fields = [
      name,
      route,
      region,
      placeOf(region),
      status,
      failed ? "error" : "",
      ...findings.flatMap(({ frames }) => frames),
    ];
    const text = fields.join(" ").toLowerCase();
    return (filter.route === null || filter.route === route) && words.every((word) => text.includes(word));
  });
}

/** Starts a search for races in the requests so far, and shows its result. */
function RacesPane({ context }: { readonly context: QueryContext }) {
  const [revision, setRevision] = useState(0);
  const [startError, setStartError] = useState<Failure>();
  const [isHidden, hide] = useState(false);
  const { data: search } = useQuery({ ...context, revision }, "getRaces", {});
  if (!search) {
    return null;
  }
  const start = async (): Promise<void> => {
    hide(false);
    setStartError(await context.api.call("findRaces", {}).then(() => undefined, failureOf));
    setRevision(revision + 1);
  };
  const header = (
    <>
      <button type="button" disabled={search.kind === "running"} onClick={start}>
        Find races
      </button>
      <span class="muted">
        {search.kind === "running" ? search.step : "replays these requests in pairs, on a copy of their data"}
      </span>
      {search.kind === "done" && (
        <button type="button" class="push-right" onClick={() => hide(!isHidden)}>
          {isHidden ? "Show result" : "Hide result"}
        </button>
      )}
    </>
  );
  return (
    <div class="pane-grid requests-races">
      <Pane
        name="Races"
        header={header}
        error={search.kind === "failed" ? { code: "internal", message: search.message } : startError}
      >
        {search.kind === "done" && !isHidden && <RaceFindings view={search.view} />}
      </Pane>
    </div>
  );
}
