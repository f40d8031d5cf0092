// `npm run chaos -- --minutes M --seed N`: runs real processes under faults for a given time (test/replication/chaos/main.ts).
import { main } from "../test/replication/chaos/main.ts";

await main(process.argv.slice(2));
