// Starts a search for races in the requests so far, and shows its result.
import { RaceFindings } from "@kvorum/drawing";
import { useState } from "preact/hooks";
import { type QueryContext, useQuery } from "../api/use-query.ts";
import { Pane } from "../shell/pane.tsx";

export function RacesPane({ context }: { readonly context: QueryContext }) {
  const [revision, setRevision] = useState(0);
  const [startError, setStartError] = useState<string>();
  const [isHidden, hide] = useState(false);
  const { data: search } = useQuery({ ...context, revision }, "getRaces", {});
  if (!search) {
    return null;
  }
  const start = async (): Promise<void> => {
    hide(false);
    setStartError(
      await context.api.call("findRaces", {}).then(
        () => undefined,
        (error: Error) => error.message,
      ),
    );
    setRevision(revision + 1);
  };
  const header = (
    <>
      <button type="button" disabled={search.kind === "running"} onClick={start}>
        Find races
      </button>
      <span class="muted">
        {search.kind === "running" ? search.step : "replays these requests in pairs, on a copy of their data"}
      </span>
      {search.kind === "done" && (
        <button type="button" class="push-right" onClick={() => hide(!isHidden)}>
          {isHidden ? "Show result" : "Hide result"}
        </button>
      )}
    </>
  );
  return (
    <div class="pane-grid requests-races">
      <Pane name="Races" header={header} error={search.kind === "failed" ? search.message : startError}>
        {search.kind === "done" && !isHidden && <RaceFindings view={search.view} />}
      </Pane>
    </div>
  );
}
