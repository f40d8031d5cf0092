// An ordinary Deno application. To run it in three regions: npx kvorum dev -- deno run -A main.ts
import { countWordsInBackground, seedNotes } from "./db.ts";
import { handle } from "./routes.ts";

await seedNotes();
void countWordsInBackground();
Deno.serve({ hostname: "127.0.0.1" }, handle);
