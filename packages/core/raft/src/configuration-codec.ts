// Encoding of a configuration entry's payload. Version 1: u8 version · voters · outgoing · learners, each a count and names.
// Version 2 appends the members, a count and pairs of name and region, and then the origin, with its length. Version 3 appends
// the region lease in ms. A configuration is written in the lowest version that has its fields, so that earlier releases can read it.
import {
  ByteReader,
  ByteWriter,
  type DatacenterId,
  KvorumError,
  parseDatacenterId,
  parseRegion,
  times,
} from "@kvorum/base";
import { type Configuration, findConfigurationProblem } from "./configuration.ts";

const VERSION_WITHOUT_REGIONS = 1;
const VERSION_WITHOUT_LEASE = 2;
const CONFIGURATION_VERSION = 3;
/** A name is its length and at least one character. */
const NAME_BYTES_MIN = 2;
const NO_ORIGIN = new Uint8Array(0);

/** @param origin the identity of the cluster, in its first entry. Opaque to Raft. Precondition: the configuration has regions. */
export function encodeConfiguration(configuration: Configuration, origin: Uint8Array = NO_ORIGIN): Uint8Array {
  const { voters, outgoing, learners, members, regionLeaseMs } = configuration;
  const versionWithRegions = regionLeaseMs === undefined ? VERSION_WITHOUT_LEASE : CONFIGURATION_VERSION;
  const writer = new ByteWriter();
  writer.uint8(members === undefined ? VERSION_WITHOUT_REGIONS : versionWithRegions);
  writeNames(writer, voters);
  writeNames(writer, outgoing);
  writeNames(writer, learners);
  if (members !== undefined) {
    writer.varint(members.length);
    for (const { datacenter, region } of members) {
      writer.string(datacenter);
      writer.string(region);
    }
    writer.bytes(origin);
    if (regionLeaseMs !== undefined) {
      writer.float64(regionLeaseMs);
    }
  }
  return writer.take();
}

/** @throws KvorumError data_corrupt — malformed, an unknown version, or an invalid configuration */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  return decodePayload(bytes).configuration;
}

/** The origin that was encoded with a configuration; empty if there is none. @throws KvorumError as decodeConfiguration */
export function originOfConfiguration(bytes: Uint8Array): Uint8Array {
  return decodePayload(bytes).origin;
}

function decodePayload(bytes: Uint8Array): { readonly configuration: Configuration; readonly origin: Uint8Array } {
  const reader = new ByteReader(bytes, { what: "configuration", code: "data_corrupt" });
  const version = reader.uint8();
  if (version < VERSION_WITHOUT_REGIONS || version > CONFIGURATION_VERSION) {
    reader.fail(`version ${version}, expected at most ${CONFIGURATION_VERSION}`);
  }
  let configuration: Configuration = {
    voters: readNames(reader),
    outgoing: readNames(reader),
    learners: readNames(reader),
  };
  let origin: Uint8Array = NO_ORIGIN;
  if (version >= VERSION_WITHOUT_LEASE) {
    const members = times(reader.count(2 * NAME_BYTES_MIN), () => ({
      datacenter: readName(reader, parseDatacenterId),
      region: readName(reader, parseRegion),
    }));
    configuration = { ...configuration, members };
    origin = reader.bytes();
  }
  if (version === CONFIGURATION_VERSION) {
    configuration = { ...configuration, regionLeaseMs: reader.float64() };
  }
  reader.end();
  const problem = findConfigurationProblem(configuration);
  return problem === undefined ? { configuration, origin } : reader.fail(`it ${problem}`);
}

function writeNames(writer: ByteWriter, names: readonly DatacenterId[]): void {
  writer.varint(names.length);
  for (const name of names) {
    writer.string(name);
  }
}

function readNames(reader: ByteReader): readonly DatacenterId[] {
  return times(reader.count(NAME_BYTES_MIN), () => readName(reader, parseDatacenterId));
}

function readName<Name>(reader: ByteReader, parse: (name: string) => Name): Name {
  const name = reader.string();
  try {
    return parse(name);
  } catch (cause) {
    throw new KvorumError("data_corrupt", `a configuration names ${JSON.stringify(name)}`, { cause });
  }
}
