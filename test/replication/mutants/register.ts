// Loads a mutant instead of the code: `KVORUM_MUTANT=name node --import …/register.ts …`. For tests only.
import { registerHooks } from "node:module";
import { applyEdit } from "./mutant.ts";
import { mustFindMutant } from "./mutants.ts";

const mutant = mustFindMutant(process.env.KVORUM_MUTANT ?? "");

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const edits = mutant.edits.filter(({ file }) => url.endsWith(`/${file}`));
    if (edits.length === 0 || loaded.source == null) {
      return loaded;
    }
    const source = typeof loaded.source === "string" ? loaded.source : new TextDecoder().decode(loaded.source);
    return { ...loaded, source: edits.reduce(applyEdit, source) };
  },
});
