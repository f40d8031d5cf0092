// The console of a running cluster: its three views. All stay mounted, so a draft or a lesson survives a look at another view.
import { useComputed } from "@preact/signals";
import type { ApiClient } from "../api/api-client.ts";
import type { QueryContext } from "../api/use-query.ts";
import { DatabaseView } from "../data/database-view.tsx";
import { useKeptState } from "../hooks/use-kept-state.ts";
import type { Model } from "../model.ts";
import { RegionsPanel } from "../regions/regions-panel.tsx";
import { RequestsView } from "../requests/requests-view.tsx";
import { ClusterView, PageHeader } from "./page.tsx";
import "@kvorum/drawing/profile.css";
import "./views.css";
import "../data/data.css";
import "../requests/requests.css";

const VIEWS = ["Requests", "Data", "Cluster"] as const;
const REGIONS_TAB = { id: "regions", name: "Regions", Panel: RegionsPanel };
type View = (typeof VIEWS)[number];

interface LivePageProps {
  readonly model: Model;
  readonly api: ApiClient;
  readonly defaultView: View;
}

export function LivePage({ model, api, defaultView }: LivePageProps) {
  const [view, open] = useKeptState("view", defaultView);
  // During an outage the header speaks for every view.
  const contextOf = (name: View): QueryContext => ({
    api,
    mode: model.state.value !== "connected" ? "offline" : name === view ? "poll" : "paused",
  });
  const lost = useComputed(() => model.scene.value?.lost ?? []);
  const regions = model.world.value?.topology.regions ?? [];
  return (
    <div class={view === "Cluster" ? "shell-frame" : "view-frame"}>
      <PageHeader model={model} hasSkipLink={view === "Cluster"}>
        <nav class="view-switch" aria-label="Views">
          {VIEWS.map((name) => (
            <button key={name} type="button" aria-current={name === view} onClick={() => open(name)}>
              {name}
            </button>
          ))}
        </nav>
      </PageHeader>
      <main class="view" hidden={view !== "Requests"}>
        <RequestsView context={contextOf("Requests")} colors={regions} />
      </main>
      <main class="view" hidden={view !== "Data"}>
        <DatabaseView context={contextOf("Data")} regions={regions} lost={lost.value} />
      </main>
      <ClusterView model={model} isHidden={view !== "Cluster"} firstTab={REGIONS_TAB} />
    </div>
  );
}
