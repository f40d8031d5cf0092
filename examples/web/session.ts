import { type Kv, KvorumError } from "kvorum";
import { kv } from "./kv.ts";

/** Runs a request in the visitor's session, and returns the new bookmark in a cookie. */
export async function withSession(request: Request, handle: (session: Kv) => Promise<Response>): Promise<Response> {
  let session = resumeSession(request);
  const response = await handle(session).catch((error: unknown) => {
    if (!(error instanceof KvorumError && error.code === "bookmark_lost")) throw error;
    // The cookie is from before a forced failover, or from another store. `handle` runs again, so it must read before it writes.
    session = kv.session();
    return handle(session);
  });
  const bookmark = encodeURIComponent(session.bookmark);
  response.headers.append("set-cookie", `bookmark=${bookmark}; Path=/; HttpOnly; SameSite=Lax`);
  return response;
}

function resumeSession(request: Request): Kv {
  const cookie = /(?:^|;\s*)bookmark=([^;]*)/.exec(request.headers.get("cookie") ?? "")?.[1];
  try {
    return kv.session({ bookmark: decodeURIComponent(cookie ?? "") });
  } catch {
    return kv.session(); // the cookie is malformed
  }
}
