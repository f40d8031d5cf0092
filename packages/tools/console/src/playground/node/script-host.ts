// Stands in for the host of scenario scripts, which needs Node. The playground runs only YAML scenarios.
export function createScriptHost(): never {
  throw new Error("the playground cannot run a script");
}
