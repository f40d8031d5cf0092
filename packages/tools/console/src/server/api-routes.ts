// The HTTP routes of protocol/api.ts, with the schema of each input.
import type { ProfileSource } from "@kvorum/profile";
import type { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { z } from "zod";
import type { ApiInput, ApiName, ApiOutput, DataApi, RaceSearch } from "../protocol/api.ts";
import { API_BODY_BYTES_MAX } from "./limits.ts";
import { parseBody } from "./parse-body.ts";

const id = z.string().regex(/^(?:[0-9a-f]{2})+$/);
const inDatabase = z.object({ database: z.string() });
const source = inDatabase.extend({ region: z.string().nullable() });
const version = inDatabase.extend({ id, versionstamp: z.string() });

export function addProfileRoutes(app: Hono, profile: Pick<ProfileSource, "snapshot"> | undefined): void {
  addRoute(app, "getProfile", z.object(), () => {
    const snapshot = profile?.snapshot();
    return snapshot === undefined
      ? null
      : { ...snapshot, requests: snapshot.requests.map(({ calls: _calls, ...request }) => request) };
  });
  addRoute(
    app,
    "getRequest",
    z.object({ id: z.number() }),
    (input) => profile?.snapshot().requests.find((request) => request.id === input.id) ?? null,
  );
}

export interface RaceSource {
  readonly search: RaceSearch;
  start(): void;
}

export function addRaceRoutes(app: Hono, races: RaceSource | undefined): void {
  addRoute(app, "getRaces", z.object(), () => races?.search ?? null);
  addRoute(app, "findRaces", z.object(), () => races?.start() ?? null);
}

export function addDataRoutes(app: Hono, data: DataApi): void {
  const page = source.extend({ prefix: z.string(), startId: id.nullable() });
  const creation = inDatabase.extend({ key: z.string(), text: z.string() });
  const update = version.extend({ text: z.string(), allowTypeChanges: z.boolean() });
  addRoute(app, "listDatabases", z.object(), (input) => data.listDatabases(input));
  addRoute(app, "listEntries", page, (input) => data.listEntries(input));
  addRoute(app, "getEntry", source.extend({ id }), (input) => data.getEntry(input));
  addRoute(app, "getVersion", source.extend({ id }), (input) => data.getVersion(input));
  addRoute(app, "createEntry", creation, (input) => data.createEntry(input));
  addRoute(app, "updateEntry", update, (input) => data.updateEntry(input));
  addRoute(app, "deleteEntry", version, (input) => data.deleteEntry(input));
  addRoute(app, "getQueue", inDatabase, (input) => data.getQueue(input));
}

function addRoute<Name extends ApiName>(
  app: Hono,
  name: Name,
  schema: z.ZodType<ApiInput<Name>>,
  handle: (input: ApiInput<Name>) => ApiOutput<Name> | Promise<ApiOutput<Name>>,
): void {
  app.post(`/api/${name}`, bodyLimit({ maxSize: API_BODY_BYTES_MAX }), async ({ req }) =>
    Response.json(await handle(parseBody(schema, await req.text()))),
  );
}
