// Chooses the node that an archiver reads from, and tells every node how far the archive has got.
import { KvorumError } from "@kvorum/base";
import type { ArchivePosition, LogRequest, NodeLogPage, StateChunk } from "@kvorum/protocol";

export interface ArchiveNode {
  readLog(request: LogRequest): Promise<NodeLogPage>;
  readState(): AsyncIterable<StateChunk>;
}

interface Source {
  readonly node: ArchiveNode;
  readonly page: NodeLogPage;
}

export class LogSources {
  readonly #nodes: readonly ArchiveNode[];
  /** Of the nodes whose last call succeeded. */
  readonly #pages = new Map<ArchiveNode, NodeLogPage>();
  readonly #polled = new Set<ArchiveNode>();
  /** Its last read of entries failed, so another node is tried first. */
  #failed: ArchiveNode | null = null;
  #failure: unknown = new KvorumError("unreachable", "the cluster has no datacenter");

  constructor(nodes: readonly ArchiveNode[]) {
    this.#nodes = nodes;
  }

  /** Never rejects. A node that has not answered the previous call is skipped. */
  async poll(archived: ArchivePosition | null): Promise<void> {
    const ask = async (node: ArchiveNode): Promise<void> => {
      this.#polled.add(node);
      await this.#call(node, { fromIndex: 0, archived }).catch(() => undefined);
      this.#polled.delete(node);
    };
    await Promise.all(this.#nodes.filter((node) => !this.#polled.has(node)).map(ask));
  }

  /**
   * Of the latest history and epoch, a node that still has the entry and is the most current: usually the leader.
   * @throws KvorumError — the last failure, if no node answers
   */
  choose(fromIndex: number): Source {
    const rankOf = ({ node, page }: Source): readonly number[] => [
      page.history === "" ? -1 : Number.parseInt(page.history, 10),
      page.lineage.at(-1)?.epoch ?? 0,
      node === this.#failed ? 0 : 1,
      page.firstIndex <= fromIndex ? 1 : 0,
      page.completeAtMs,
      page.appliedIndex,
    ];
    const [best] = [...this.#pages]
      .map(([node, page]) => ({ node, page }))
      .sort((a, b) => rankOf(b).reduce((order, rank, i) => order || rank - (rankOf(a)[i] ?? 0), 0));
    if (best === undefined) {
      throw this.#failure;
    }
    return best;
  }

  async read(fromIndex: number): Promise<NodeLogPage> {
    const { node } = this.choose(fromIndex);
    this.#failed = node;
    const page = await this.#call(node, { fromIndex, archived: null });
    this.#failed = null;
    return page;
  }

  /** A state does not name its history, so the node is asked before its last chunk is passed on. */
  async *readState(isExpected: (page: NodeLogPage) => boolean): AsyncGenerator<StateChunk> {
    const { node } = this.choose(Number.POSITIVE_INFINITY);
    for await (const chunk of node.readState()) {
      if (chunk.isLast && !isExpected(await this.#call(node, { fromIndex: 0, archived: null }))) {
        throw new KvorumError("unreachable", "the cluster was restored or replaced while a base was taken");
      }
      yield chunk;
    }
  }

  async #call(node: ArchiveNode, request: LogRequest): Promise<NodeLogPage> {
    try {
      const page = await node.readLog(request);
      this.#pages.set(node, { ...page, frames: [] });
      return page;
    } catch (error) {
      this.#pages.delete(node);
      this.#failure = error;
      throw error;
    }
  }
}
