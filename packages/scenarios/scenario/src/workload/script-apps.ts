// What a script's functions, play, setup and teardown get of its application.

/** The copies of the scenario's `application`. */
export interface ScriptApps<App = unknown> {
  /** The copy in the workload's `clientRegion`. Outside a workload, the one in the topology's primary region. */
  readonly app: App;
  /**
   * The copy in any region of the topology or of a function workload. Its KV calls come from that region, and reaching it takes no time.
   * @throws KvorumError invalid_argument — that region has no copy
   */
  appIn(region: string): App;
}
