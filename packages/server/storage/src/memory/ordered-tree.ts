// A persistent (immutable) ordered map of byte strings with structural sharing. Each tree is a snapshot, so aborting a
// transaction or rolling back to the last flush is one assignment.
import { compareBytes } from "@kvorum/base";
import sortedBtree from "sorted-btree";
import { TREE_NODE_ITEMS_MAX } from "../limits.ts";

/** The default import of this CommonJS module is its exports object in Node, but the class in Bun and some bundlers. */
const BTree: typeof sortedBtree.default = sortedBtree.default ?? sortedBtree;

type Bytes = Uint8Array;
type Tree = InstanceType<typeof BTree<Bytes, Bytes>>;

export interface TreeRange {
  readonly start: Bytes;
  readonly end: Bytes;
  readonly limit: number;
  readonly reverse: boolean;
}

export class OrderedTree {
  static readonly empty: OrderedTree = new OrderedTree(
    new BTree<Bytes, Bytes>(undefined, compareBytes, TREE_NODE_ITEMS_MAX),
    0,
  );
  /** The total size of the keys and values. */
  readonly sizeBytes: number;
  readonly #tree: Tree;

  private constructor(tree: Tree, sizeBytes: number) {
    this.sizeBytes = sizeBytes;
    this.#tree = tree;
  }

  get size(): number {
    return this.#tree.size;
  }

  get(key: Bytes): Bytes | undefined {
    return this.#tree.get(key);
  }

  /** The tree with `key` set. Takes ownership of key and value, without copying. */
  with(key: Bytes, value: Bytes): OrderedTree {
    const tree = this.#tree.clone();
    tree.set(key, value, true);
    return new OrderedTree(tree, this.#bytesWithout(key) + key.length + value.length);
  }

  /** The tree without `key`; the same tree if the key is absent. */
  without(key: Bytes): OrderedTree {
    const tree = this.#tree.clone();
    return tree.delete(key) ? new OrderedTree(tree, this.#bytesWithout(key)) : this;
  }

  #bytesWithout(key: Bytes): number {
    const value = this.#tree.get(key);
    return this.sizeBytes - (value === undefined ? 0 : key.length + value.length);
  }

  /** At most `limit` pairs of [start, end), from the end when `reverse`. */
  range({ start, end, limit, reverse }: TreeRange): readonly (readonly [key: Bytes, value: Bytes])[] {
    const found: [Bytes, Bytes][] = [];
    if (limit <= 0) {
      return found;
    }
    if (reverse) {
      for (const pair of this.#tree.entriesReversed(end, undefined, true)) {
        if (found.length === limit || compareBytes(pair[0], start) < 0) {
          break;
        }
        found.push(pair);
      }
      return found;
    }
    this.#tree.forRange(start, end, false, (key, value) => {
      found.push([key, value]);
      return found.length === limit ? { break: found.length } : undefined;
    });
    return found;
  }
}
