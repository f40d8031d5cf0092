// The map as a table: always present for screen readers, and visible on request.

import { formatCount, formatRoughMs } from "@kvorum/base";
import type { Topology } from "@kvorum/wan";
import { distinctNameOf } from "../../protocol/region-names.ts";
import type { Scene } from "../../protocol/scene.ts";
import type { OpenMenu } from "../faults/open-menu.ts";
import { ROLE_LABELS } from "../labels/place-labels.ts";
import { describeLinkState, linkStateOf } from "./link-state.ts";
import type { MapLayout } from "./map-layout.ts";
import { describeConditions } from "./place-faults.ts";

interface PlaceTableProps {
  readonly layout: MapLayout;
  readonly topology: Topology;
  readonly scene: Scene;
  /** While hidden it has no buttons, which would take the focus invisibly. */
  readonly isSeen: boolean;
  readonly openMenu: OpenMenu;
}

export function PlaceTable({ layout, topology, scene, isSeen, openMenu }: PlaceTableProps) {
  return (
    <div class={isSeen ? "map-table" : "unseen"} id="map-table">
      <table>
        <caption class="unseen">Datacenters</caption>
        <thead>
          <tr>
            <th scope="col">Region</th>
            <th scope="col">Datacenter</th>
            <th scope="col">Role</th>
            <th scope="col">State</th>
            <th scope="col">Behind by</th>
          </tr>
        </thead>
        <tbody>
          {topology.regions.flatMap(({ region, datacenters }) =>
            datacenters.map((datacenter) => {
              const found = scene.datacenters.find((one) => one.datacenter === datacenter);
              return (
                <tr key={datacenter}>
                  <th scope="row">
                    <Name isSeen={isSeen} onOpen={(opener) => openMenu({ kind: "region", region }, opener)}>
                      {distinctNameOf(topology, region)}
                    </Name>
                  </th>
                  <td>
                    <Name isSeen={isSeen} onOpen={(opener) => openMenu({ kind: "datacenter", datacenter }, opener)}>
                      {datacenter}
                    </Name>
                  </td>
                  <td>{found === undefined ? "unknown" : ROLE_LABELS[found.part]}</td>
                  <td>{found === undefined ? "unknown" : describeConditions(found, scene)}</td>
                  <td>{behindText(found?.ageMs ?? null, found?.lagEntries ?? null)}</td>
                </tr>
              );
            }),
          )}
          {layout.clientRegions
            .filter(({ label }) => label === null)
            .map(({ region, name }) => (
              <tr key={region}>
                <th scope="row">
                  <Name isSeen={isSeen} onOpen={(opener) => openMenu({ kind: "region", region }, opener)}>
                    {name}
                  </Name>
                </th>
                <td colSpan={4}>clients only</td>
              </tr>
            ))}
        </tbody>
      </table>
      <table>
        <caption class="unseen">Links between regions</caption>
        <thead>
          <tr>
            <th scope="col">Link</th>
            <th scope="col">State</th>
          </tr>
        </thead>
        <tbody>
          {layout.links.map(({ a, b }) => (
            <tr key={`${a.region} ${b.region}`}>
              <th scope="row">
                <Name isSeen={isSeen} onOpen={(opener) => openMenu({ kind: "link", a: a.region, b: b.region }, opener)}>
                  {`${a.name} – ${b.name}`}
                </Name>
              </th>
              <td>
                {describeLinkState(linkStateOf(scene.links, topology, { a: a.region, b: b.region }), { a, b }) ||
                  "whole"}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function behindText(ageMs: number | null, lagEntries: number | null): string {
  if (ageMs === null && lagEntries === null) {
    return "unknown";
  }
  const entries = lagEntries === null || lagEntries === 0 ? [] : [formatCount(lagEntries, "entry", "entries")];
  return (
    [...(ageMs === null ? [] : [ageMs === 0 ? formatRoughMs(0) : `at most ${formatRoughMs(ageMs)}`]), ...entries].join(
      ", ",
    ) || "nothing"
  );
}

interface NameProps {
  readonly isSeen: boolean;
  readonly onOpen: (opener: HTMLElement) => void;
  readonly children: string;
}

function Name({ isSeen, onOpen, children }: NameProps) {
  return isSeen ? (
    <button type="button" aria-haspopup="dialog" onClick={({ currentTarget }) => onOpen(currentTarget)}>
      {children}
    </button>
  ) : (
    children
  );
}
