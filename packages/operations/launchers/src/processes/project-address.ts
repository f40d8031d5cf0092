// The ports and the access token that `kvorum up` gives a project's cluster at every start, so that a .env file stays valid.
//
// A project's first cluster takes the ports of the manual's samples if they are free. They are saved with a random token in
// PROJECT/.kvorum/address.json. A cluster that finds the saved ports in use does not start.
import { createHash, randomBytes, randomInt } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { decodeText, KvorumError } from "@kvorum/base";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import { ignoreFileInGit } from "@kvorum/storage";
import { z } from "zod";
import { ACCESS_TOKEN_BYTES, SAMPLE_GRPC_PORT, SAMPLE_HTTP_PORT } from "../limits.ts";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { claimPorts, claimSavedBlock, findFreePorts, requireSavedPorts } from "./free-ports.ts";
import { directoriesUpwards, excludeFromGit } from "./started-clusters.ts";

const PROJECT_MARKERS = ["package.json", "deno.json", "deno.jsonc", ".git"];

const ports = z.array(z.int().min(1).max(65_535)).min(1);
/** The ports belong to positions, not to names, so the first address is the same in every topology. */
const addressSchema = z.object({ accessToken: z.string().regex(/^[\x21-\x7e]+$/), grpcPorts: ports, httpPorts: ports });
type SavedAddress = z.infer<typeof addressSchema>;

export function isProject(directory: string): boolean {
  return PROJECT_MARKERS.some((name) => existsSync(join(directory, name)));
}

export class ProjectAddress implements Disposable {
  readonly file: string;
  readonly accessToken: string;
  /** The user has asked for other ports in place of the saved ones, be they the project's or a data directory's. */
  readonly takesNewPorts: boolean;
  readonly #saved: SavedAddress | null;
  #claims = new AbortController();

  /** @throws KvorumError invalid_config — the file is damaged */
  constructor(startDirectory: string, { takesNewPorts = false }: { readonly takesNewPorts?: boolean } = {}) {
    this.takesNewPorts = takesNewPorts;
    this.file = join(directoriesUpwards(startDirectory).find(isProject) ?? startDirectory, ".kvorum", "address.json");
    this.#saved = readAddress(this.file);
    this.accessToken = this.#saved?.accessToken ?? randomBytes(ACCESS_TOKEN_BYTES).toString("base64url");
  }

  /**
   * The gRPC ports, then the HTTP ports. No other cluster takes them until this object is disposed of.
   * @throws KvorumError port_busy — a saved one is in use
   */
  async claimPorts(counts: { readonly grpc: number; readonly http: number }, host: string): Promise<readonly number[]> {
    // An earlier attempt of this start still has its claim.
    this.#claims.abort();
    this.#claims = new AbortController();
    const { signal } = this.#claims;
    const saved = this.#saved;
    const preferred = [
      ...extend(saved?.grpcPorts ?? [SAMPLE_GRPC_PORT], counts.grpc, SAMPLE_GRPC_PORT),
      ...extend(saved?.httpPorts ?? [SAMPLE_HTTP_PORT], counts.http, SAMPLE_HTTP_PORT),
    ];
    // The second choice is the same at every start too.
    const secondChoice = createHash("sha256").update(this.file).digest().readUInt32BE();
    let draws = 0;
    const drawBlock = (blocks: number): number => (draws++ === 0 ? secondChoice % blocks : randomInt(blocks));
    if (this.takesNewPorts) {
      return await findFreePorts(
        preferred.map(() => 0),
        host,
        undefined,
        signal,
      );
    }
    if (saved === null) {
      return await claimPorts(preferred, host, { drawBlock, signal });
    }
    // The claim comes first, since probing the ports of a cluster that is starting could make its start fail.
    await claimSavedBlock(preferred[0] ?? 0, host, signal);
    const ports = await findFreePorts(preferred, host, drawBlock, signal);
    requireSavedPorts([...saved.grpcPorts.slice(0, counts.grpc), ...saved.httpPorts.slice(0, counts.http)], ports);
    return ports;
  }

  /** Saves the address of a project's first cluster, its new ports, or the further ports of a larger one. */
  async save(record: ClusterRecord): Promise<void> {
    // Read again, since another cluster of this project may have started meanwhile.
    const current = readAddress(this.file);
    const { accessToken } = current ?? this;
    const kept = current === null || this.takesNewPorts ? { grpcPorts: [], httpPorts: [] } : current;
    const grpcPorts = record.datacenters.map(({ grpcPort }) => grpcPort);
    const httpPorts = [...Object.values(record.regionPorts), ...record.datacenters.map(({ httpPort }) => httpPort)];
    if (record.accessToken === accessToken && (kept.grpcPorts[0] ?? grpcPorts[0]) === grpcPorts[0]) {
      await excludeFromGit(dirname(this.file));
      ignoreFileInGit(this.file);
      await writeJsonAtomic(this.file, {
        accessToken,
        grpcPorts: [...kept.grpcPorts, ...grpcPorts.slice(kept.grpcPorts.length)],
        httpPorts: [...kept.httpPorts, ...httpPorts.slice(kept.httpPorts.length)],
      });
    }
  }

  [Symbol.dispose](): void {
    this.#claims.abort();
  }
}

/** The samples' ports are consecutive; any others are extended by 0, which means any port. */
function extend(saved: readonly number[], length: number, samplePort: number): readonly number[] {
  return Array.from({ length }, (_, i) => saved[i] ?? (saved[0] === samplePort ? samplePort + i : 0));
}

function readAddress(file: string): SavedAddress | null {
  try {
    return existsSync(file) ? addressSchema.parse(JSON.parse(decodeText(readFileSync(file), file))) : null;
  } catch (cause) {
    throw new KvorumError("invalid_config", `cannot read the project's ports and access token from ${file}`, {
      cause,
      remedy: "remove it to get new ones",
    });
  }
}
