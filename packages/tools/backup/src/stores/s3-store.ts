// An archive in an S3 bucket. The client reads the standard AWS variables and files, and retries with backoff.
import {
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  paginateListObjectsV2,
  S3Client,
  S3ServiceException,
} from "@aws-sdk/client-s3";
import { KvorumError } from "@kvorum/base";
import { ARCHIVE_CALL_MS_MAX, S3_REQUEST_MS_MAX } from "../limits.ts";
import type { ObjectStore } from "./object-store.ts";

const PRECONDITION_FAILED = 412;
const SETTINGS = "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and, for another provider, AWS_ENDPOINT_URL";

/** @throws KvorumError invalid_argument — `location` names no bucket */
export function openS3Store(location: string, abortSignal: AbortSignal): ObjectStore {
  const [Bucket = "", ...path] = location.slice("s3://".length).split("/");
  if (Bucket === "") {
    throw new KvorumError("invalid_argument", `expected s3://BUCKET/PREFIX, found ${location}`);
  }
  const Prefix = path.map((part) => (part === "" ? "" : `${part}/`)).join("");
  const client = createClient();
  return {
    location,
    async *list() {
      try {
        for await (const { Contents = [] } of paginateListObjectsV2({ client }, { Bucket, Prefix }, { abortSignal })) {
          yield* Contents.map(({ Key = "" }) => Key.slice(Prefix.length));
        }
      } catch (error) {
        throw failureOf(`list ${location}`, error);
      }
    },
    async get(name) {
      try {
        const { Body } = await client.send(new GetObjectCommand({ Bucket, Key: Prefix + name }), { abortSignal });
        return (await Body?.transformToByteArray()) ?? null;
      } catch (error) {
        if (error instanceof S3ServiceException && error.name === "NoSuchKey") {
          return null;
        }
        throw failureOf(`read ${name} in ${location}`, error);
      }
    },
    async create(name, Body) {
      const command = new PutObjectCommand({ Bucket, Key: Prefix + name, Body, IfNoneMatch: "*" });
      await client.send(command, { abortSignal }).catch((error: unknown) => {
        if (!(error instanceof S3ServiceException && error.$metadata.httpStatusCode === PRECONDITION_FAILED)) {
          throw failureOf(`write ${name} in ${location}`, error);
        }
      });
    },
    async remove(name) {
      await client
        .send(new DeleteObjectCommand({ Bucket, Key: Prefix + name }), { abortSignal })
        .catch((error: unknown) => {
          throw failureOf(`remove ${name} in ${location}`, error);
        });
    },
  };
}

/** Other providers seldom have a host name per bucket, a region, or AWS's newer checksums. */
function createClient(): S3Client {
  const { AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION, AWS_DEFAULT_REGION } = process.env;
  const isOtherProvider = Boolean(AWS_ENDPOINT_URL_S3 || AWS_ENDPOINT_URL);
  const region = AWS_REGION || AWS_DEFAULT_REGION || (isOtherProvider ? "us-east-1" : "");
  return new S3Client({
    ...(region === "" ? {} : { region }),
    ...(isOtherProvider ? { forcePathStyle: true, requestChecksumCalculation: "WHEN_REQUIRED" } : {}),
    followRegionRedirects: true,
    requestHandler: {
      connectionTimeout: ARCHIVE_CALL_MS_MAX,
      requestTimeout: S3_REQUEST_MS_MAX,
      socketTimeout: S3_REQUEST_MS_MAX,
      throwOnRequestTimeout: true,
    },
  });
}

function failureOf(attempt: string, cause: unknown): KvorumError {
  const { name, message } = cause instanceof Error ? cause : new Error(String(cause));
  const isRefused = cause instanceof S3ServiceException && cause.$fault === "client";
  const isUnconfigured = name === "CredentialsProviderError" || /Region is missing|Invalid URL/.test(message);
  return new KvorumError(
    isRefused || isUnconfigured ? "invalid_config" : "unreachable",
    `cannot ${attempt}: ${message || name}`,
    {
      remedy: `check the bucket's name, and ${SETTINGS}`,
    },
  );
}
