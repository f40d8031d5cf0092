// The active faults with a button to heal each, and the result of the latest fault or failover.
import { formatCount } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import type { Scene } from "../../protocol/scene.ts";
import type { Model } from "../model.ts";
import { type ActiveFault, activeFaults, healAll } from "./active-faults.ts";
import { type FaultNotice, faultNotices, type LostWrites } from "./fault-notice.ts";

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
  const [dismissed, dismiss] = useState<{ readonly world: typeof world; readonly ids: readonly number[] } | null>(null);
  const dismissedIds = dismissed?.world === world ? dismissed.ids : [];
  const notices = faultNotices({ records: model.records.value, events: model.events.value, scene }).filter(
    ({ id }) => !dismissedIds.includes(id),
  );
  return (
    <section class="faults" aria-label="Active faults">
      {broken.length === 0 ? (
        <p class="faults-hint">
          {notices.length === 0 ? "Click a datacenter, a region or a link to inject a fault." : null}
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
      <div role="status" class="faults-notices">
        {notices.map((notice) => (
          <Notice key={notice.id} {...notice} onRead={() => dismiss({ world, ids: [...dismissedIds, notice.id] })} />
        ))}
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

function Notice({ severity, description, details, lost, onRead }: NoticeProps) {
  return (
    <div class={`faults-notice faults-${severity}`}>
      {description} {details && <Popover name="Details">{details}</Popover>}{" "}
      {lost && (
        <Popover name="Lost writes">
          <LostWriteList {...lost} />
        </Popover>
      )}{" "}
      {severity === "waiting" ? null : (
        <button type="button" onClick={onRead}>
          Dismiss
        </button>
      )}
    </div>
  );
}

/** Opens above the page, since there is little space below the map. */
function Popover({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  const id = useId();
  return (
    <>
      <button type="button" popovertarget={id}>
        {name}
      </button>
      <div id={id} class="faults-card faults-details" popover="auto" role="dialog" aria-label={name}>
        <h2>{name}</h2>
        {children}
      </div>
    </>
  );
}

function LostWriteList({ known, others, branches }: LostWrites) {
  return (
    <>
      {others === 0 ? null : (
        <p>
          {others === null ? "An unknown number of writes" : formatCount(others, "write")} of other clients, such as the
          light traffic or a scenario.
        </p>
      )}
      {known.map(({ versionstamp, wrote }) => (
        <p key={versionstamp}>
          {wrote} <code>{versionstamp}</code>
        </p>
      ))}
      {branches.map((branch) => (
        <p key={branch}>{branch}.</p>
      ))}
    </>
  );
}
