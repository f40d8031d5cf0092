// Keeps a client with one history. A restored or rebuilt cluster may answer at the same addresses, and a restore drill may list
// production's nodes; a client that moved between them would see its writes disappear.
import type { Connect } from "./discovery.ts";

/**
 * The connections remember the first history that any node reports, and name it in their sessions. Nodes of another history refuse those.
 * @param known the history, if the caller has already discovered the cluster
 */
export function pinHistory(connect: Connect, known?: string): Connect {
  let pinned = known || undefined;
  const remember = <Response extends { readonly history?: string }>(response: Response): Response => {
    pinned ??= response.history || undefined;
    return response;
  };
  return (options) => {
    const connection = connect(options);
    return {
      address: connection.address,
      discover: (timeoutMs) => connection.discover(timeoutMs).then(remember),
      ping: (timeoutMs) => connection.ping(timeoutMs).then(remember),
      openSession: (events) => connection.openSession(events, pinned),
      close: () => connection.close(),
    };
  };
}
