// The regions of a running cluster, with their datacenters and their replication lag.

import { formatCount } from "@kvorum/base";
import { distinctNameOf } from "../../protocol/region-names.ts";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { behindOf, ROLE_HINTS, ROLE_LABELS } from "../labels/place-labels.ts";
import { describeConditions } from "../map/place-faults.ts";
import type { Model } from "../model.ts";
import "./regions.css";

export function RegionsPanel({ model }: { readonly model: Model }) {
  const world = model.world.value;
  const scene = model.scene.value;
  const sample = model.samples.value.at(-1);
  if (world === null || scene === null) {
    return model.state.value === "connected" ? <p class="regions-note">Asking the datacenters…</p> : null;
  }
  return (
    <section class="regions">
      {world.topology.regions.map(({ region }) => (
        <RegionTable key={region} region={region} scene={scene} />
      ))}
      {sample?.hasWrites ? null : <p class="regions-note">Lag is measured on writes. Start light traffic to see it.</p>}
    </section>
  );
}

function RegionTable({ region, scene }: { readonly region: string; readonly scene: Scene }) {
  const { description, isMuch } = behindOf(scene, region);
  const name = distinctNameOf(scene, region);
  return (
    <table>
      <caption>
        <strong>{name}</strong> {name === region ? null : region}
        <span class={isMuch ? "regions-behind" : undefined}>{description}</span>
      </caption>
      <tbody>
        {scene.datacenters
          .filter((it) => it.region === region)
          .map((it) => (
            <tr key={it.datacenter}>
              <th scope="row">{it.datacenter}</th>
              <td title={ROLE_HINTS[it.part]}>{ROLE_LABELS[it.part]}</td>
              <td>{stateText(it, scene)}</td>
            </tr>
          ))}
      </tbody>
    </table>
  );
}

function stateText(datacenter: SceneDatacenter, scene: Scene): string {
  const { lagEntries } = datacenter;
  const behind = lagEntries ? `, ${formatCount(lagEntries, "entry", "entries")} behind` : "";
  return describeConditions(datacenter, scene) + behind;
}
