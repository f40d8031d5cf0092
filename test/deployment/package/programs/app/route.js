// A route handler of Next.js. `next build` runs it and stores the response.
import { openKv } from "kvorum";
import { exercise } from "../exercise.mjs";

export const dynamic = "force-static";

export async function GET() {
  return new Response(await exercise(await openKv()));
}
