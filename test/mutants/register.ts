// Loads a mutant instead of the code: `KVORUM_MUTANT=name node --import …/register.ts …`. For tests only.
import { registerHooks } from "node:module";
import { mutate } from "./mutant.ts";
import { mustFindMutant } from "./mutants.ts";

const mutant = mustFindMutant(process.env.KVORUM_MUTANT ?? "");

registerHooks({
  load(path, context, nextLoad) {
    const loaded = nextLoad(path, context);
    if (!path.endsWith(".ts") || loaded.source == null) {
      return loaded;
    }
    const source = typeof loaded.source === "string" ? loaded.source : new TextDecoder().decode(loaded.source);
    return { ...loaded, source: mutate(mutant, { path, source }) };
  },
});
