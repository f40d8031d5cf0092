// Lossless JSON for values. A type that JSON lacks is an object with one member that names the type:
// {"$bigint":"1"}, {"$u64":"1"}, {"$bytes":"base64"}, {"$date":"2026-01-31T12:00:00.000Z"}, {"$map":[[key,value],…]},
// {"$set":[value,…]}, {"$number":"NaN"}, {"$undefined":true}; {"$v8":"base64"} holds anything else that structured
// clone
// can. An object that only looks like one of these is wrapped: {"$object":{"$bigint":…}}.

/** A document that JSON.stringify writes as it is. */
export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export type JsonObject = { readonly [name: string]: Json };

export function isJsonObject(document: Json): document is JsonObject {
  return typeof document === "object" && document !== null && !Array.isArray(document);
}

const FORMS = [
  "$bigint",
  "$u64",
  "$bytes",
  "$date",
  "$map",
  "$set",
  "$number",
  "$undefined",
  "$v8",
  "$object",
] as const;

/** An object that stands for a value of another type. */
export interface Form {
  readonly name: (typeof FORMS)[number];
  readonly content: Json;
}

/** The typed form of an object with exactly one member, if it is one. @param names the object's own */
export function findForm(document: JsonObject, names: readonly string[] = Object.keys(document)): Form | undefined {
  const name = names.length === 1 ? FORMS.find((form) => form === names[0]) : undefined;
  return name === undefined ? undefined : { name, content: document[name] as Json };
}
