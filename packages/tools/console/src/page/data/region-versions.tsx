// The version of one key in each region, compared with the leader's. Each region is polled by itself: one that is down delays no other.
import { type ColoredRegion, RegionLabel } from "@kvorum/drawing";
import type { KeyVersion, LostRange } from "../../protocol/key-version.ts";
import { type Query, type QueryContext, useQuery } from "../api/use-query.ts";
import { labelOfValue } from "../labels/data-labels.ts";
import { Pane } from "../shell/pane.tsx";

type Version = Query<KeyVersion>;

interface RegionVersionsProps {
  readonly context: QueryContext;
  readonly database: string;
  readonly id: string;
  readonly regions: readonly ColoredRegion[];
  readonly lost: readonly LostRange[];
}

export function RegionVersions(props: RegionVersionsProps) {
  const { context, database, id, regions } = props;
  const leader = useQuery(context, "getVersion", { database, id, region: null });
  return (
    <Pane name="Regions" header={<span class="muted">what an eventual read returns</span>}>
      <table class="data-table">
        <thead>
          <tr>
            <th class="medium">Region</th>
            <th class="narrow">State</th>
            <th>Versionstamp</th>
          </tr>
        </thead>
        <tbody>
          {regions.map(({ region }) => (
            <RegionRow key={region} {...props} region={region} leader={leader} />
          ))}
        </tbody>
      </table>
    </Pane>
  );
}

function RegionRow({
  context,
  database,
  id,
  regions,
  region,
  leader,
  lost,
}: RegionVersionsProps & { readonly region: string; readonly leader: Version }) {
  const local = useQuery(context, "getVersion", { database, id, region });
  const state = context.mode === "offline" ? "unknown" : stateOf({ local, leader }, lost);
  const entry = state === "unreachable" ? undefined : local.data;
  return (
    <tr title={local.error?.message ?? entry?.value ?? undefined}>
      <td>
        <RegionLabel colors={regions} region={region} />
      </td>
      <td>
        <span class={`tag ${TAG_CLASSES[state]}`}>{state}</span>
      </td>
      <td>
        <code>{entry && (entry.versionstamp ?? "absent")}</code>
        {(state === "stale" || state === "lost") && entry?.value && (
          <>
            <br />
            <code class="muted">{entry.value}</code>
          </>
        )}
      </td>
    </tr>
  );
}

const TAG_CLASSES = { current: "success", stale: "warning", lost: "danger", unreachable: "danger", unknown: "" };

function stateOf(
  { local, leader }: Readonly<Record<"local" | "leader", Version>>,
  lost: readonly LostRange[],
): keyof typeof TAG_CLASSES {
  if (local.error !== undefined) {
    return "unreachable";
  }
  // After a failed poll, the leader's last answer can still show that a region is stale.
  const known = leader.data === undefined ? [] : [leader.data];
  const latest = leader.error === undefined ? (leader.data ?? null) : null;
  return local.data === undefined ? "unknown" : labelOfValue(local.data, { known, latest, lost });
}
