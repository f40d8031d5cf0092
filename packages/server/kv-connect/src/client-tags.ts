// Client identity for read audits (docs/guides/audit.md). KV Connect clients send no context, so the nodes record their
// responses. A client is identified by a mark at the end of its data-path token, which every node can read.
//
// A name appended to the access token becomes the mark, across nodes and URLs. Otherwise the metadata exchange
// generates one: Deno exchanges once a minute on the same HTTP/2 connection and keeps its mark; npm's client exchanges
// once (ephemeral-databases.ts). Two openKv() calls of one program then count as two clients.
import { randomBytes } from "node:crypto";

/** A client as identified by its requests. */
export interface TaggedClient {
  /** The client's identifier, the same on all nodes. */
  readonly name: string;
  /** The user-supplied name, or "". */
  readonly clientName: string;
}

const DRAWN_BYTES = 8;
const MARK = /\.(?:(?<drawn>[0-9a-f]{16})|~(?<shown>[\w.-]{1,64}))$/;

/** Returns null for other kinds of token, which do not identify a client. */
export function clientIn(authorization: string | undefined): TaggedClient | null {
  const { drawn, shown } = MARK.exec(authorization ?? "")?.groups ?? {};
  if (shown !== undefined) {
    return { name: shown, clientName: shown };
  }
  // User-supplied names contain no spaces.
  return drawn === undefined ? null : { name: `kv-connect ${drawn}`, clientName: "" };
}

export function withoutMark(authorization: string | undefined): string | undefined {
  return authorization?.replace(MARK, "");
}

export class ClientTags {
  readonly #drawn = new WeakMap<object, string>();

  /** The mark assigned to the client of a metadata exchange. @param session null for HTTP/1.1 */
  markFor(session: object | null, nameShown: string | null): string {
    if (nameShown !== null) {
      return `~${nameShown}`;
    }
    const known = session === null ? undefined : this.#drawn.get(session);
    const mark = known ?? randomBytes(DRAWN_BYTES).toString("hex");
    if (session !== null) {
      this.#drawn.set(session, mark);
    }
    return mark;
  }
}
