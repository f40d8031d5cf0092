// The current value of one key in every region.
import { placeOf } from "@kvorum/wan";
import type { Model } from "../model.ts";
import "./clients.css";

export function WatchedRow({ model }: { readonly model: Model }) {
  const watched = model.scene.value?.watched ?? null;
  if (watched === null) {
    return null;
  }
  const newest = watched.values
    .map(({ versionstamp }) => versionstamp ?? "")
    .sort()
    .at(-1);
  return (
    <div class="clients-watched">
      <h3>
        <code>{watched.key}</code> in every region, at this moment
      </h3>
      <dl>
        {watched.values.map(({ region, value, versionstamp, isSilent }) => {
          const isOld = !isSilent && (versionstamp ?? "") !== newest;
          return (
            <div key={region} class={isSilent ? "clients-silent" : isOld ? "clients-behind" : "clients-newest"}>
              <dt>{placeOf(region)}</dt>
              <dd>
                {isSilent ? <em>no answer</em> : (value ?? <em>nothing yet</em>)}
                {isOld ? <small> stale</small> : null}
              </dd>
            </div>
          );
        })}
      </dl>
    </div>
  );
}
