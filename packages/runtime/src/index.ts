export { environment } from "./environment.ts";
export { realTime } from "./real-time.ts";
