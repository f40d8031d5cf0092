// The API of Deno KV in Node: a database of kvorum through npm's client.
import { openKv } from "@deno/kv";
import { v8Codec } from "kvorum";

const { DENO_KV_DEFAULT_PATH: url, DENO_KV_ACCESS_TOKEN: accessToken = "" } = process.env;

export const kv = await openKv(url, { accessToken, ...v8Codec });
