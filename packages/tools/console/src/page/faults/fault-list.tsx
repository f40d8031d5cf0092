// The active faults with a button to heal each, and the result of the latest fault or failover.
import type { FaultAction } from "@kvorum/cluster";
import { useState } from "preact/hooks";
import type { Scene } from "../../protocol/scene.ts";
import type { Model } from "../model.ts";
import { type ActiveFault, activeFaults, healAll } from "./active-faults.ts";
import { type FaultNotice, faultNotice } from "./fault-notice.ts";

/** More would take the space of the map, so they are collapsed. */
const SEEN_MAX = 2;

export function FaultList({ model, scene }: { readonly model: Model; readonly scene: Scene }) {
  const broken = activeFaults(scene);
  const inflictAll = (actions: readonly FaultAction[]): void => {
    for (const action of actions) {
      model.act({ kind: "fault", action });
    }
  };
  // A rewind sends a new world, in which another action may get the same id.
  const world = model.world.value;
  const [dismissed, dismiss] = useState<{ readonly world: typeof world; readonly id: number } | null>(null);
  const latest = faultNotice(model.records.value, model.events.value);
  const notice = dismissed?.world === world && dismissed.id === latest?.id ? null : latest;
  return (
    <section class="faults" aria-label="Active faults">
      {broken.length === 0 ? (
        <p class="faults-hint">
          {notice === null ? "Click a datacenter, a region or a link to inject a fault." : null}
        </p>
      ) : (
        <>
          {broken.length <= SEEN_MAX ? (
            <Remedies broken={broken} inflictAll={inflictAll} />
          ) : (
            <details class="faults-many">
              <summary>{broken.length} active faults</summary>
              <Remedies broken={broken} inflictAll={inflictAll} />
            </details>
          )}
          {broken.length === 1 ? null : (
            <button type="button" onClick={() => inflictAll(healAll(broken))}>
              Heal all
            </button>
          )}
        </>
      )}
      <div role="status">
        {notice === null ? null : <Notice {...notice} onRead={() => dismiss({ world, id: notice.id })} />}
      </div>
    </section>
  );
}

interface RemediesProps {
  readonly broken: readonly ActiveFault[];
  readonly inflictAll: (actions: readonly FaultAction[]) => void;
}

function Remedies({ broken, inflictAll }: RemediesProps) {
  return (
    <ul class="faults-remedies">
      {broken.map(({ id, description, remedy }) => (
        <li key={id}>
          <span>{description}</span>
          {remedy === null ? null : (
            <button
              type="button"
              aria-label={`${remedy.label}: ${description}`}
              onClick={() => inflictAll([remedy.action])}
            >
              {remedy.label}
            </button>
          )}
        </li>
      ))}
    </ul>
  );
}

interface NoticeProps extends FaultNotice {
  readonly onRead: () => void;
}

function Notice({ severity, description, lostWrites, branches, onRead }: NoticeProps) {
  return (
    <div class={`faults-notice faults-${severity}`}>
      <p>
        {description}{" "}
        {severity === "waiting" ? null : (
          <button type="button" onClick={onRead}>
            Dismiss
          </button>
        )}
      </p>
      {branches.map((branch) => (
        <p key={branch}>{branch}.</p>
      ))}
      {lostWrites.length === 0 ? null : (
        <details>
          <summary>Lost writes</summary>
          <ul>
            {lostWrites.map(({ versionstamp, wrote }) => (
              <li key={versionstamp}>
                {wrote} <code>{versionstamp}</code>
              </li>
            ))}
          </ul>
        </details>
      )}
    </div>
  );
}
