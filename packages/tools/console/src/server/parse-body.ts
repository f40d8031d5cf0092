// Validates the JSON body of a request.
import { KvorumError } from "@kvorum/base";
import { z } from "zod";

/** @throws KvorumError invalid_argument — not JSON, or not what the schema allows */
export function parseBody<T>(schema: z.ZodType<T>, body: string): T {
  const parsed = schema.safeParse(jsonFrom(body));
  if (!parsed.success) {
    throw new KvorumError("invalid_argument", `invalid request: ${z.prettifyError(parsed.error)}`);
  }
  return parsed.data;
}

function jsonFrom(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch (cause) {
    throw new KvorumError("invalid_argument", "the request body is not JSON", { cause });
  }
}
