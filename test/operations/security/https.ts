// One request to the HTTP port of a protected datacenter, on a connection of its own.
import { once } from "node:events";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import type { ClientAccess } from "@kvorum/protocol";

export interface HttpsAnswer {
  readonly status: number;
  readonly body: string;
  /** The serial number of the datacenter's certificate. */
  readonly serialNumber: string;
}

export async function askHttps(url: string, { accessToken, tls }: ClientAccess, method = "GET"): Promise<HttpsAnswer> {
  const headers = accessToken === undefined ? {} : { authorization: `Bearer ${accessToken}` };
  const [response] = await once(request(url, { ...tls, method, headers, agent: false }).end(), "response");
  const { serialNumber } = response.socket.getPeerCertificate();
  return { status: response.statusCode, serialNumber, body: await text(response) };
}
