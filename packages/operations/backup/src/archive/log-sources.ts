// Chooses the node that an archiver reads from, and tells every node how far the archive has got.
import { KvorumError } from "@kvorum/base";
import type { ArchivePosition, LogRequest, NodeLogPage, StateChunk } from "@kvorum/protocol";

export interface ArchiveNode {
  readLog(request: LogRequest): Promise<NodeLogPage>;
  readState(): AsyncIterable<StateChunk>;
}

interface Source {
  readonly node: ArchiveNode;
  /** Its last answer. */
  readonly page: NodeLogPage;
  /** Its last call succeeded. */
  isUp: boolean;
}

export function historyNameOf({ cluster, history }: NodeLogPage): string {
  return `${encodeURIComponent(cluster)}@${history}`;
}

export function epochOf({ lineage }: NodeLogPage): number {
  return lineage.at(-1)?.epoch ?? 0;
}

export class LogSources {
  readonly #nodes: readonly ArchiveNode[];
  readonly #sources = new Map<ArchiveNode, Source>();
  readonly #polled = new Set<ArchiveNode>();
  /** Its last read of entries failed, so another node is tried first. */
  #failed: ArchiveNode | null = null;
  #failure: unknown = new KvorumError("unreachable", "the cluster has no datacenter");

  constructor(nodes: readonly ArchiveNode[]) {
    this.#nodes = nodes;
  }

  get isAnyUp(): boolean {
    return [...this.#sources.values()].some(({ isUp }) => isUp);
  }

  /**
   * Never rejects. A node that has not answered the previous call is skipped.
   * @param positionFor what to tell a node, given its last answer
   */
  async poll(positionFor: (page: NodeLogPage) => ArchivePosition | null): Promise<void> {
    const ask = async (node: ArchiveNode): Promise<void> => {
      const page = this.#sources.get(node)?.page;
      this.#polled.add(node);
      await this.#call(node, { fromIndex: 0, archived: page?.history ? positionFor(page) : null }).catch(
        () => undefined,
      );
      this.#polled.delete(node);
    };
    await Promise.all(this.#nodes.filter((node) => !this.#polled.has(node)).map(ask));
  }

  /** Of the nodes that answer and have data. @throws KvorumError — the last failure, if no node answers */
  liveHistories(): readonly string[] {
    if (!this.isAnyUp) {
      throw this.#failure;
    }
    const live = [...this.#sources.values()].filter(({ isUp, page }) => isUp && page.history !== "");
    return [...new Set(live.map(({ page }) => historyNameOf(page)))];
  }

  /** A node that is down counts with its last answer, since it may return. */
  has(history: string): boolean {
    return [...this.#sources.values()].some(({ page }) => historyNameOf(page) === history);
  }

  /** @throws KvorumError — no node of the history answers */
  async read(history: string, fromIndex: number): Promise<NodeLogPage> {
    const node = this.#choose(history, fromIndex);
    this.#failed = node;
    const page = await this.#callIn(history, node, fromIndex);
    this.#failed = null;
    return page;
  }

  /** A state does not name its history, so the node is asked before its last chunk is passed on. */
  async *readState(history: string): AsyncGenerator<StateChunk> {
    const node = this.#choose(history, 0);
    for await (const chunk of node.readState()) {
      if (chunk.isLast) {
        await this.#callIn(history, node, 0);
      }
      yield chunk;
    }
  }

  /** Of the latest epoch, a node that still has the entry and is the most current: usually the leader. */
  #choose(history: string, fromIndex: number): ArchiveNode {
    const rankOf = ({ node, page }: Source): readonly number[] => [
      epochOf(page),
      node === this.#failed ? 0 : 1,
      page.firstIndex <= fromIndex ? 1 : 0,
      page.completeAtMs,
      page.appliedIndex,
    ];
    const [best] = [...this.#sources.values()]
      .filter(({ isUp, page }) => isUp && historyNameOf(page) === history)
      .sort((a, b) => rankOf(b).reduce((order, rank, i) => order || rank - (rankOf(a)[i] ?? 0), 0));
    if (best === undefined) {
      const others = this.liveHistories().join(" or ");
      const advice = others === "" ? "" : `; if ${others} has replaced it, restart the archiver`;
      throw new KvorumError("unreachable", `no datacenter of history ${history} answers${advice}`);
    }
    return best.node;
  }

  async #callIn(history: string, node: ArchiveNode, fromIndex: number): Promise<NodeLogPage> {
    const page = await this.#call(node, { fromIndex, archived: null });
    if (historyNameOf(page) !== history) {
      throw new KvorumError("unreachable", `a datacenter of history ${history} was restored or wiped`);
    }
    return page;
  }

  async #call(node: ArchiveNode, request: LogRequest): Promise<NodeLogPage> {
    try {
      const page = await node.readLog(request);
      this.#sources.set(node, { node, page: { ...page, frames: [] }, isUp: true });
      return page;
    } catch (error) {
      const source = this.#sources.get(node);
      if (source !== undefined) {
        source.isUp = false;
      }
      this.#failure = error;
      throw error;
    }
  }
}
