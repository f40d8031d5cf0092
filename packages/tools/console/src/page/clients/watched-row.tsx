// The current value of one key in every region.
import { distinctNameOf } from "../../protocol/region-names.ts";
import { labelOfWatched } from "../labels/data-labels.ts";
import type { Model } from "../model.ts";
import "./clients.css";

const WITHOUT_VALUE = { pending: "asking…", silent: "no answer" } as const;
const NOTES = { current: "", stale: " stale", lost: " lost", unknown: " unconfirmed" } as const;

export function WatchedRow({ model }: { readonly model: Model }) {
  const scene = model.scene.value;
  const watched = scene?.watched ?? null;
  if (scene === null || watched === null) {
    return null;
  }
  return (
    <div class="clients-watched">
      <h3>
        <code>{watched.key}</code> in every region, at this moment
      </h3>
      <dl>
        {watched.values.map(({ region, version }) => {
          if (typeof version === "string") {
            return (
              <div key={region} class={`clients-${version}`}>
                <dt>{distinctNameOf(scene, region)}</dt>
                <dd>
                  <em>{WITHOUT_VALUE[version]}</em>
                </dd>
              </div>
            );
          }
          const label = labelOfWatched(version, watched, model.history);
          return (
            <div key={region} class={`clients-${label}`}>
              <dt>{distinctNameOf(scene, region)}</dt>
              <dd>
                {version.value ?? <em>not found</em>}
                <small>{NOTES[label]}</small>
              </dd>
            </div>
          );
        })}
      </dl>
    </div>
  );
}
