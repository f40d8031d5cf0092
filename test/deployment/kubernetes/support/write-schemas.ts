// The OpenAPI document that an API server publishes, as the files that kubeconform reads.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

interface Definition {
  readonly "x-kubernetes-group-version-kind"?: readonly Readonly<Record<"group" | "version" | "kind", string>>[];
}

/** Returns kubeconform's `-schema-location`. */
export function writeSchemas({ openApi, directory }: { readonly openApi: string; readonly directory: string }): string {
  const definitions: Record<string, Definition> = JSON.parse(openApi, toStrictSchema).definitions;
  const $schema = "http://json-schema.org/draft-04/schema#";
  writeFileSync(join(directory, "definitions.json"), JSON.stringify({ $schema, definitions }));
  for (const [name, definition] of Object.entries(definitions)) {
    for (const { group, version, kind } of definition["x-kubernetes-group-version-kind"] ?? []) {
      const file = [kind.toLowerCase(), group.split(".")[0], version].filter(Boolean).join("-");
      writeFileSync(
        join(directory, `${file}.json`),
        JSON.stringify({ $schema, $ref: `definitions.json#/definitions/${name}` }),
      );
    }
  }
  return join(directory, "{{.ResourceKind}}{{.KindSuffix}}.json");
}

/** JSON Schema allows unknown fields unless told otherwise, and has no `int-or-string`. */
function toStrictSchema(_name: string, value: Readonly<Record<string, unknown>> | null): unknown {
  if (value?.format === "int-or-string") {
    return { type: ["integer", "string"] };
  }
  return value?.type === "object" && value.properties !== undefined ? { ...value, additionalProperties: false } : value;
}
