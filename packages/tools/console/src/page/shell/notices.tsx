// Status messages: the progress of a replay, or why something could not be shown.

import { durationText } from "../labels/place-labels.ts";
import type { Model } from "../model.ts";

export function Notices({ model }: { readonly model: Model }) {
  const [time, notice] = [model.time.value, model.notice.value];
  return (
    <div role="status" class="shell-notices">
      {time?.way === undefined ? null : (
        <p class="shell-way">
          Replaying up to {durationText(time.way.toMs)}…
          <progress max={time.way.toMs} value={time.way.atMs} aria-hidden="true" />
        </p>
      )}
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
