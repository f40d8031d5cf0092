// Stands in for the run of a scenario script, which needs Node. The playground runs only YAML scenarios.
export class ScriptRun {
  constructor() {
    throw new Error("the playground cannot run a script");
  }
}
