// On-disk format of a lineage record: u32 crc32 of what follows · varint epoch · u8 whether the log is being reset ·
// claimant as a string, empty for no promise · varint promised epoch.
import { ByteReader, ByteWriter, createEpoch, parseDatacenterId } from "@kvorum/base";
import type { LineageRecord } from "@kvorum/replica";
import { checkedBody, withChecksum } from "./checksummed.ts";

/** The record of a replica that knows only the first epoch. */
export const INITIAL_LINEAGE: LineageRecord = { epoch: createEpoch(0), promised: null, resetting: false };

export function encodeLineage({ epoch, promised, resetting }: LineageRecord): Uint8Array {
  const body = new ByteWriter();
  body.varint(epoch);
  body.uint8(resetting ? 1 : 0);
  body.string(promised?.claimant ?? "");
  body.varint(promised?.epoch ?? 0);
  return withChecksum(body.take());
}

/** @throws KvorumError data_corrupt — a checksum mismatch or invalid fields */
export function decodeLineage(bytes: Uint8Array): LineageRecord {
  const reader = new ByteReader(checkedBody(bytes, "lineage"), { what: "lineage", code: "data_corrupt" });
  const epoch = createEpoch(reader.varint());
  const resetting = reader.uint8() === 1;
  const claimant = reader.string();
  const promisedEpoch = createEpoch(reader.varint());
  reader.end();
  const promised = claimant === "" ? null : { epoch: promisedEpoch, claimant: parseDatacenterId(claimant) };
  return { epoch, promised, resetting };
}
