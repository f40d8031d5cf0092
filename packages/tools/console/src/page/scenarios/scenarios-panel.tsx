// Runs bundled and custom scenarios on the page's cluster.
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { ClusterInstance } from "../../protocol/update.ts";
import type { Model } from "../model.ts";
import { beginHistoryEntry } from "../session/address.ts";
import { aboutScenario, type ScenarioAbout } from "./about-scenario.ts";
import { RunView } from "./run-view.tsx";
import "./scenarios.css";

/** Short, with a fault that is easy to understand. */
const FIRST_SHOWN = "leader-crash";
const OWN = "";

interface LibraryScenario extends ScenarioAbout {
  readonly yaml: string;
}

export function ScenariosPanel({ model }: { readonly model: Model }) {
  const library = useSignal<readonly LibraryScenario[]>([]);
  const chosen = useSignal(FIRST_SHOWN);
  const own = useSignal("");
  useEffect(() => {
    void import("./library.ts").then(({ LIBRARY }) => {
      library.value = LIBRARY.map((yaml) => ({ ...aboutScenario(yaml), yaml }));
    });
  }, []);
  const scenario = library.value.find(({ name }) => name === chosen.value) ?? null;
  const isOwn = chosen.value === OWN;
  const run = (event: Event): void => {
    event.preventDefault();
    if (model.world.peek()?.mode === "sim") {
      beginHistoryEntry();
    }
    model.act({ kind: "run", scenario: scenario?.yaml ?? own.value });
  };
  return (
    <section class="scenarios">
      <p class="scenarios-note">
        A scenario runs its own workloads and faults, and checks the results against its expectations.
        {model.world.value?.mode === "sim" ? " It begins with a new cluster." : ""}
      </p>
      <form onSubmit={run}>
        <label class="scenarios-choice">
          <span>Scenario</span>
          <select
            value={chosen.value}
            onChange={({ currentTarget }) => {
              chosen.value = currentTarget.value;
            }}
          >
            {library.value.map(({ name, title }) => (
              <option key={name} value={name}>
                {title}
              </option>
            ))}
            <option value={OWN}>One of your own…</option>
          </select>
        </label>
        {isOwn ? (
          <textarea
            aria-label="Your scenario, in YAML"
            placeholder="Paste a scenario in YAML, or choose one above and change it"
            spellcheck={false}
            rows={12}
            value={own.value}
            onInput={({ currentTarget }) => {
              own.value = currentTarget.value;
            }}
          />
        ) : null}
        <RunView model={model} canRun={isOwn ? own.value.trim() !== "" : scenario !== null} />
        {scenario === null ? null : (
          <About scenario={scenario} world={model.world.value} onEdit={() => edit(scenario)} />
        )}
      </form>
    </section>
  );

  function edit({ yaml }: LibraryScenario): void {
    own.value = yaml;
    chosen.value = OWN;
  }
}

interface AboutProps {
  readonly scenario: LibraryScenario;
  readonly world: ClusterInstance | null;
  readonly onEdit: () => void;
}

function About({ scenario, world, onEdit }: AboutProps) {
  const missing = scenario.settings.filter((setting) => setting !== `topology: ${world?.topology.name}`);
  return (
    <div class="scenarios-about">
      {missing.length === 0 || world?.mode === "sim" ? null : (
        <p class="scenarios-elsewhere">
          It is written for <code>{missing.join(", ").replace(/:$/, "")}</code>. Here it uses this cluster's regions, or
          says why it cannot run. <code>npx kvorum run {scenario.name}</code> runs it as written.
        </p>
      )}
      <p>{withCode(scenario.description)}</p>
      <ul>
        {scenario.points.map((point) => (
          <li key={point}>{withCode(point)}</li>
        ))}
      </ul>
      <button type="button" onClick={onEdit}>
        Change it
      </button>
    </div>
  );
}

/** Renders text between `backticks` as code. */
function withCode(text: string): ComponentChildren {
  return text.split("`").map((part, i) => (i % 2 === 1 ? <code key={part}>{part}</code> : part));
}
