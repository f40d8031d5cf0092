// An archive in an S3 bucket. The AWS SDK reads the standard variables and files, and retries error responses. It retries neither a
// body that breaks nor a request that stalls, so this store does.
import { setMaxListeners } from "node:events";
import http from "node:http";
import https from "node:https";
import type { Readable } from "node:stream";
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  S3ServiceException,
} from "@aws-sdk/client-s3";
import { KvorumError } from "@kvorum/base";
import { loadConfig } from "@smithy/core/config";
import { followProxyVariables } from "../follow-proxy-variables.ts";
import { S3_ATTEMPTS, S3_STALL_MS, S3_UPLOAD_BYTES_PER_MS } from "../limits.ts";
import type { ObjectStore } from "./object-store.ts";

const PRECONDITION_FAILED = 412;
/** How stores without conditional writes answer If-None-Match. */
const UNSUPPORTED = [400, 501];
const SETTINGS = "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and, for another provider, AWS_ENDPOINT_URL";

/** @param onProgress restarts the timeout */
type Request<T> = (options: { readonly abortSignal: AbortSignal }, onProgress: () => void) => Promise<T>;

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly destination: string;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #client: S3Client;
  readonly #signal: AbortSignal;
  #isConditional = true;
  #uploadBytesPerMs = S3_UPLOAD_BYTES_PER_MS;

  /** @throws KvorumError invalid_argument — `location` names no bucket */
  static async open(location: string, signal: AbortSignal): Promise<S3Store> {
    return new S3Store(location, signal, await createClient());
  }

  private constructor(location: string, signal: AbortSignal, { client, endpoint }: Connection) {
    const [bucket = "", ...path] = location.slice("s3://".length).split("/");
    if (bucket === "") {
      throw new KvorumError("invalid_argument", `expected s3://BUCKET/PREFIX, found ${location}`);
    }
    this.location = location;
    this.#bucket = bucket;
    this.#prefix = path.map((part) => (part === "" ? "" : `${part}/`)).join("");
    this.destination =
      `s3://${bucket}/${this.#prefix}`.slice(0, -1) + (URL.canParse(endpoint) ? ` on ${new URL(endpoint).host}` : "");
    this.#client = client;
    this.#signal = signal;
    // Every request in flight listens to it.
    setMaxListeners(0, signal);
  }

  async *list(): AsyncGenerator<string> {
    let ContinuationToken: string | undefined;
    do {
      const input = { Bucket: this.#bucket, Prefix: `${this.#prefix}v`, ContinuationToken };
      const page = await this.#send("list the objects", (options) =>
        this.#client.send(new ListObjectsV2Command(input), options),
      );
      // The SDK parses a web page, such as a provider's console, as an empty listing.
      if ((page.Name ?? page.IsTruncated ?? page.KeyCount ?? page.Contents) === undefined) {
        throw new KvorumError("invalid_config", `cannot list ${this.destination}: the response is not an S3 listing`, {
          remedy: "check that AWS_ENDPOINT_URL names the S3 API, not a web console or a proxy",
        });
      }
      yield* (page.Contents ?? []).map(({ Key = "" }) => Key.slice(this.#prefix.length));
      ContinuationToken = page.NextContinuationToken;
      if (page.IsTruncated === true && !ContinuationToken) {
        throw new KvorumError(
          "invalid_config",
          `cannot list all of ${this.location}: the store sent no continuation token`,
          {
            remedy: "use a store that supports ListObjectsV2",
          },
        );
      }
    } while (ContinuationToken);
  }

  get(name: string): Promise<Uint8Array | null> {
    return this.#send(`read ${name}`, async (options, onProgress) => {
      try {
        const { Body } = await this.#client.send(new GetObjectCommand(this.#keyOf(name)), options);
        const chunks: Uint8Array[] = [];
        for await (const chunk of Body as Readable) {
          chunks.push(chunk);
          onProgress();
        }
        return Buffer.concat(chunks);
      } catch (error) {
        if (error instanceof S3ServiceException && error.name === "NoSuchKey") {
          return null;
        }
        throw error;
      }
    });
  }

  create(name: string, Body: Uint8Array): Promise<void> {
    const upload: Request<void> = async (options) => {
      const startedAtMs = performance.now();
      const put = (IfNoneMatch?: string): Promise<unknown> =>
        this.#client.send(new PutObjectCommand({ ...this.#keyOf(name), Body, IfNoneMatch }), options);
      const isConditional = this.#isConditional;
      await put(isConditional ? "*" : undefined).catch(async (error: unknown) => {
        if (isConditional && UNSUPPORTED.includes(statusOf(error))) {
          await put();
          this.#isConditional = false;
        } else if (statusOf(error) !== PRECONDITION_FAILED) {
          throw error;
        }
      });
      // The time of a small upload is mostly latency.
      if (Body.length > S3_UPLOAD_BYTES_PER_MS * 1000) {
        this.#uploadBytesPerMs = Math.min(S3_UPLOAD_BYTES_PER_MS, Body.length / (performance.now() - startedAtMs) / 2);
      }
    };
    return this.#send(`write ${name}`, upload, Body.length / this.#uploadBytesPerMs);
  }

  async remove(name: string): Promise<void> {
    await this.#send(`remove ${name}`, (options) =>
      this.#client
        .send(new DeleteObjectCommand(this.#keyOf(name)), options)
        // Unlike AWS, some stores refuse to delete an object that is gone.
        .catch((error: Error) => (error.name === "NoSuchKey" ? undefined : Promise.reject(error))),
    );
  }

  #keyOf(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.#bucket, Key: this.#prefix + name };
  }

  async #send<T>(action: string, request: Request<T>, extraMs = 0): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await withTimeout(request, (S3_STALL_MS + extraMs) * 2 ** (attempt - 1), this.#signal);
      } catch (error) {
        const failure = failureOf(`${action} in ${this.location}`, error);
        if (attempt === S3_ATTEMPTS || failure.code !== "unreachable" || error instanceof S3ServiceException) {
          throw failure;
        }
      }
    }
  }
}

/** The timeout does not wait for the request to end: the SDK's checksum stream may never report a broken connection. */
async function withTimeout<T>(request: Request<T>, timeoutMs: number, signal: AbortSignal): Promise<T> {
  signal.throwIfAborted();
  const controller = new AbortController();
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => {
    reject(new Error(`no answer within ${Math.round(timeoutMs / 1000)} s`));
    controller.abort();
  };
  const timer = setTimeout(abort, timeoutMs);
  signal.addEventListener("abort", abort);
  try {
    return await Promise.race([aborted, request({ abortSignal: controller.signal }, () => timer.refresh())]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
}

interface Connection {
  readonly client: S3Client;
  /** Empty for AWS. */
  readonly endpoint: string;
}

/** Other providers seldom have a host name per bucket, a region, or AWS's newer checksums. The user's settings come first. */
async function createClient(): Promise<Connection> {
  const endpoint = await readSetting("endpoint_url", ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"]);
  const region = (await readSetting("region", ["AWS_REGION", "AWS_DEFAULT_REGION"])) || (endpoint && "us-east-1");
  const checksums = await readSetting("request_checksum_calculation", ["AWS_REQUEST_CHECKSUM_CALCULATION"]);
  const style = (await readSetting("s3.addressing_style", [])) || (endpoint && "path");
  const client = new S3Client({
    ...(region === "" ? {} : { region }),
    ...(endpoint !== "" && checksums === "" ? { requestChecksumCalculation: "WHEN_REQUIRED" } : {}),
    forcePathStyle: style === "path",
    followRegionRedirects: true,
    requestHandler: createAgents(),
  });
  return { client, endpoint };
}

/** The SDK would create agents that know no proxy. The process's other requests, such as those to a local cluster, stay direct. */
function createAgents(): { readonly httpAgent: http.Agent; readonly httpsAgent: https.Agent } {
  const undo = followProxyVariables();
  const agents = { httpAgent: http.globalAgent, httpsAgent: https.globalAgent };
  undo?.();
  return agents;
}

/** From the first variable that is set, else from the profile's S3 service section or the profile. Empty if it is not set. */
function readSetting(key: string, variables: readonly string[]): Promise<string> {
  return loadConfig({
    environmentVariableSelector: (environment) => variables.map((name) => environment[name]).find(Boolean),
    configFileSelector: (profile, file) => file?.[`services.${profile.services}`]?.[`s3.${key}`] ?? profile[key],
    default: "",
  })();
}

function statusOf(error: unknown): number {
  return (error as Partial<S3ServiceException>).$metadata?.httpStatusCode ?? 0;
}

function failureOf(attempt: string, cause: unknown): KvorumError {
  const { name, message } = cause instanceof Error ? cause : new Error(String(cause));
  const status = statusOf(cause) >= 300 ? ` (HTTP ${statusOf(cause)})` : "";
  const isRefused = cause instanceof S3ServiceException && cause.$fault === "client";
  const isUnconfigured = name === "CredentialsProviderError" || /Region is missing|Invalid URL/.test(message);
  return new KvorumError(
    isRefused || isUnconfigured ? "invalid_config" : "unreachable",
    `cannot ${attempt}: ${message || name}${status}`,
    {
      remedy: `check the bucket's name, and ${SETTINGS}`,
    },
  );
}
