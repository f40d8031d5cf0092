// Writes docs/reference and docker-compose.yml from the code: `npm run generate`.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { REFERENCE_PAGES } from "./pages.ts";

for (const [path, render] of Object.entries(REFERENCE_PAGES)) {
  writeFileSync(join(import.meta.dirname, "..", "..", path), render());
}
