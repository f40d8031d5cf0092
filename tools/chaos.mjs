// `npm run chaos -- --minutes M --seed N`: runs real processes under faults for a given time (test/chaos/main.ts).
import { main } from "../test/chaos/main.ts";

await main(process.argv.slice(2));
