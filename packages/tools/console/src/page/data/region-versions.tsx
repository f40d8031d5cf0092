// The version of one key in each region, compared with the leader's. Each region is polled by itself: one that is down delays no other.
import { type ColoredRegion, RegionLabel } from "@kvorum/drawing";
import type { EntryDetails } from "../../protocol/api.ts";
import { type Query, type QueryContext, useQuery } from "../api/use-query.ts";
import { Pane } from "../shell/pane.tsx";

type Version = Query<EntryDetails | null>;

interface RegionVersionsProps {
  readonly context: QueryContext;
  readonly database: string;
  readonly id: string;
  readonly regions: readonly ColoredRegion[];
}

export function RegionVersions(props: RegionVersionsProps) {
  const { context, database, id, regions } = props;
  const leader = useQuery(context, "getEntry", { database, id, region: null });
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
}: RegionVersionsProps & { readonly region: string; readonly leader: Version }) {
  const local = useQuery(context, "getEntry", { database, id, region });
  const state = stateOf({ local, leader });
  const entry = state === "unreachable" ? undefined : local.data;
  return (
    <tr title={local.error ?? entry?.preview}>
      <td>
        <RegionLabel colors={regions} region={region} />
      </td>
      <td>
        <span class={`tag ${TAG_CLASSES[state]}`}>{state}</span>
      </td>
      <td>
        <code>{entry === null ? "absent" : entry?.versionstamp}</code>
        {state === "stale" && entry && (
          <>
            <br />
            <code class="muted">{entry.preview}</code>
          </>
        )}
      </td>
    </tr>
  );
}

const TAG_CLASSES = { current: "success", stale: "warning", unreachable: "danger", unknown: "" };

function stateOf({ local, leader }: Readonly<Record<"local" | "leader", Version>>): keyof typeof TAG_CLASSES {
  if (local.error !== undefined) {
    return "unreachable";
  }
  if (local.data === undefined || leader.data === undefined || leader.error !== undefined) {
    return "unknown";
  }
  // The region may have been polled after the leader, and so be ahead.
  const isCurrent =
    local.data && leader.data ? local.data.versionstamp >= leader.data.versionstamp : local.data === leader.data;
  return isCurrent ? "current" : "stale";
}
