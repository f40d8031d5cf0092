// The addresses for openKv() and for Deno in every region with datacenters.
import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  type KvConnectUrls,
  speaksTls,
} from "@kvorum/cluster";
import type { Paint } from "../output/paint.ts";
import { type Column, formatTable } from "../output/table.ts";

const COLUMNS: readonly Column[] = [
  { title: "region", align: "left" },
  { title: "openKv", align: "left" },
  { title: "KV Connect", align: "left" },
];

/** A client finds all datacenters from any of them. */
export function formatAddresses(record: ClusterRecord, urls: KvConnectUrls, paint: Paint): string {
  const rows = record.topology.regions.map(({ region }) => {
    const first = record.datacenters.find((node) => node.region === region);
    return [region, first === undefined ? "" : addressOf(first), urls[region]?.url ?? ""];
  });
  return formatTable(COLUMNS, rows, paint);
}

function addressOf(node: DatacenterRecord): string {
  return `${speaksTls(node) ? "kvorums://" : ""}${grpcAddressOf(node)}`;
}
