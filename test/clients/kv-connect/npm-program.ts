// An ordinary Node program with @deno/kv from npm, opened as docs/guides/kv-connect.md says.
import { serveCommands } from "./kv-program.ts";
import { kv } from "./npm-recipe.ts";

await serveCommands(kv);
