// The page header and the Cluster view: the map, clients and timeline, with lessons, traces and scenarios at the side.
import "@kvorum/drawing/style.css";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { ClientsPanel } from "../clients/clients-panel.tsx";
import { FaultCard } from "../faults/fault-card.tsx";
import { FaultList } from "../faults/fault-list.tsx";
import type { Target } from "../faults/fault-menu.ts";
import "../faults/faults.css";
import { formatCount, formatRoughMs } from "@kvorum/base";
import { headlineOf } from "../labels/place-labels.ts";
import { MapPanel } from "../map/map-panel.tsx";
import type { Model } from "../model.ts";
import { TimelinePanel } from "../timeline/timeline-panel.tsx";
import "./controls.css";
import "./shell.css";
import type { Topology } from "@kvorum/wan";
import type { Scene } from "../../protocol/scene.ts";
import { useMedia } from "../hooks/use-media.ts";
import { CONNECTION_TEXTS } from "../labels/failure-text.ts";
import { ResetForm } from "../session/reset-form.tsx";
import { isAtLimit, TimeLimit } from "../session/time-limit.tsx";
import { CLIENTS_TAB, LESSONS_TAB, SideTabs, TABS, type Tab } from "./side-tabs.tsx";

/** The playground has only this view. */
export function Page({ model }: { readonly model: Model }) {
  return (
    <div class="shell-frame">
      <PageHeader model={model} hasSkipLink>
        <ResetForm model={model} />
      </PageHeader>
      <ClusterView model={model} />
    </div>
  );
}

interface PageHeaderProps {
  readonly model: Model;
  readonly hasSkipLink: boolean;
  readonly children?: ComponentChildren;
}

export function PageHeader({ model, hasSkipLink, children }: PageHeaderProps) {
  const world = model.world.value;
  const outage = outageText(model);
  return (
    <header class="shell-head">
      {/* Not a link: the address's fragment holds the session or the token. */}
      <button type="button" class="skip" hidden={!hasSkipLink} onClick={focusClients}>
        Skip to the clients
      </button>
      <p class="shell-brand">
        kvorum <span>{world && formatCount(world.topology.regions.length, "region")}</span>
      </p>
      {children}
      <div role="status" class="shell-headline">
        <h1 class={outage === null ? undefined : "shell-outage"}>{outage ?? headlineOf(model.scene.value)}</h1>
      </div>
      <Notices model={model} />
    </header>
  );
}

function focusClients(): void {
  document.getElementById(CLIENTS_TAB.id)?.focus();
}

/** Null while the page is connected to a cluster that runs. */
function outageText({ state, world, scene }: Model): string | null {
  if (state.value === "connected") {
    return null;
  }
  const text =
    state.value === "stopped"
      ? `The cluster is stopped. Start it with ${world.value?.startCommand}.`
      : CONNECTION_TEXTS[state.value];
  return scene.value === null ? text : `${text} The data below is old.`;
}

interface ClusterViewProps {
  readonly model: Model;
  readonly isHidden?: boolean;
  /** Precedes the lessons, on which the playground opens. */
  readonly firstTab?: Tab;
}

export function ClusterView({ model, isHidden = false, firstTab }: ClusterViewProps) {
  const world = model.world.value;
  const known = model.scene.value;
  const scene = known ?? (world === null ? null : startingScene(world.topology));
  const [asked, setAsked] = useState<{ readonly target: Target; readonly opener: HTMLElement } | null>(null);
  // One column has space for either the clients or a side panel on its first screen.
  const isNarrow = useMedia("(width < 62rem)");
  const tabs = [...(isNarrow ? [CLIENTS_TAB] : []), ...(firstTab === undefined ? [] : [firstTab]), ...TABS];
  const [chosenId, choose] = useState<string | null>(null);
  // A link may hold a lesson.
  useLayoutEffect(() => choose((id) => (model.lesson.peek() === null ? id : LESSONS_TAB.id)), [world?.serial]);
  const chosen = Math.max(
    0,
    tabs.findIndex(({ id }) => id === chosenId),
  );
  return (
    <>
      <main class="shell" hidden={isHidden}>
        <div class="shell-stage">
          {world === null || scene === null ? (
            <div class="map-frame" />
          ) : (
            <MapPanel
              roundTripsMs={world.roundTripsMs}
              model={model}
              topology={world.topology}
              scene={scene}
              openMenu={(target, opener) => setAsked({ target, opener })}
            >
              {model.state.value === "stopped" ? null : <FaultList model={model} scene={scene} />}
            </MapPanel>
          )}
        </div>
        <div class="shell-clients" id="clients" tabIndex={-1} hidden={isNarrow && tabs[chosen] !== CLIENTS_TAB}>
          <ClientsPanel model={model} />
        </div>
        <SideTabs model={model} tabs={tabs} chosen={chosen} onChoose={({ id }) => choose(id)} />
        <div class="shell-time">
          <TimelinePanel model={model} />
        </div>
      </main>
      {asked === null || world === null || scene === null ? null : (
        <FaultCard
          {...asked}
          topology={world.topology}
          scene={scene}
          inflict={(action) => model.act({ kind: "fault", action })}
          onClose={() => setAsked(null)}
        />
      )}
    </>
  );
}

/** A placeholder scene from the topology, shown while the cluster starts. */
function startingScene({ primaryRegion, regions }: Topology): Scene {
  const unknown = { lagEntries: null, ageMs: null } as const;
  return {
    atMs: 0,
    leader: null,
    isFenced: false,
    term: 0,
    epoch: 0,
    primaryRegion,
    datacenters: regions.flatMap(({ region, datacenters }) =>
      datacenters.map((datacenter) => ({
        datacenter,
        region,
        part: region === primaryRegion ? "voter" : "learner",
        state: "starting",
        flushMs: null,
        ...unknown,
      })),
    ),
    regions: regions.map(({ region }) => ({ region, ...unknown })),
    links: [],
    lost: [],
    watched: null,
    run: null,
  };
}

/** Status messages: the progress of a replay, or why something could not be shown. */
function Notices({ model }: { readonly model: Model }) {
  const time = model.time.value;
  const notice = model.notice.value;
  return (
    <div role="status" class="shell-notices">
      {time?.way === undefined ? null : (
        <p class="shell-way">
          Replaying up to {formatRoughMs(time.way.toMs)}…
          <progress max={time.way.toMs} value={time.way.atMs} aria-hidden="true" />
        </p>
      )}
      {time !== null && isAtLimit(time) ? <TimeLimit model={model} /> : null}
      {notice === null ? null : (
        <p>
          {notice}{" "}
          <button
            type="button"
            onClick={() => {
              model.notice.value = null;
            }}
          >
            Dismiss
          </button>
        </p>
      )}
    </div>
  );
}
