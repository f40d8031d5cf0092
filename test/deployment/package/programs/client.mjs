// Without top-level await, so that it can be bundled as CommonJS.
import { openKv } from "kvorum";
import { exercise } from "./exercise.mjs";

void openKv(process.argv[2]).then(exercise).then(console.log);
