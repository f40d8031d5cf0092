// Tables of fields from a JSON Schema. Each nested object gets a section, once however often it occurs.
import { anchorOf, code, prose, table } from "./markdown.ts";

export interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Schema;
  readonly deprecated?: boolean;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

/** The alternative forms of the object at each path. */
type Sections = Map<string, readonly Schema[]>;

export function schemaBlocks(root: Schema): readonly string[] {
  const sections: Sections = new Map();
  const blocks = ["## Top-level fields", fieldTable(root, "", sections)];
  // Rendering a section adds those of its nested objects, which the iteration then reaches.
  for (const [path, forms] of sections) {
    blocks.push(`## ${path}`, ...formBlocks(forms, path, sections));
  }
  return blocks;
}

export function typeText(schema: Schema): string {
  const alternatives = schema.anyOf ?? schema.oneOf;
  if (alternatives !== undefined) {
    return [...new Set(alternatives.map(typeText))].join(" or ");
  }
  if (schema.const !== undefined || schema.enum !== undefined) {
    return (schema.enum ?? [schema.const]).map(code).join(", ");
  }
  if (schema.items !== undefined) {
    return `list of ${typeText(schema.items)}`;
  }
  const fields = Object.keys(schema.properties ?? {});
  if (fields.length > 0) {
    return code(`{ ${fields.join(", ")} }`);
  }
  return schema.pattern?.includes("ms|s")
    ? "duration"
    : `${[schema.type ?? "any"].flat().join(" or ")}${rangeText(schema)}`;
}

export function defaultText(parent: Schema, name: string): string {
  const value = parent.properties?.[name]?.default;
  if (value !== undefined) {
    return code(typeof value === "string" ? value : JSON.stringify(value));
  }
  // A required field that has an alias is the first of two alternatives.
  const aliased = (parent.allOf ?? []).flatMap(({ oneOf }) => oneOf?.[0]?.required ?? []);
  return [...(parent.required ?? []), ...aliased].includes(name) ? "required" : "";
}

function rangeText({ minimum, maximum }: Schema): string {
  const isBound = (limit: number | undefined): boolean => Math.abs(limit ?? Infinity) < Number.MAX_SAFE_INTEGER;
  if (isBound(minimum)) {
    return isBound(maximum) ? `, ${minimum} to ${maximum}` : `, at least ${minimum}`;
  }
  return isBound(maximum) ? `, at most ${maximum}` : "";
}

function formBlocks(forms: readonly Schema[], path: string, sections: Sections): readonly string[] {
  const [first = {}] = forms;
  if (forms.length === 1) {
    return [fieldTable(first, path, sections)];
  }
  const textOf = (form: Schema, name: string): string => JSON.stringify(form.properties?.[name]);
  const isShared = (name: string): boolean => forms.every((form) => textOf(form, name) === textOf(first, name));
  const shared = fieldTable(withFields(first, isShared), path, sections);
  return [
    ...(shared === "" ? [] : ["These fields are common to all the forms below:", shared]),
    ...forms.flatMap((form) => {
      const kind = form.properties?.kind?.const;
      const own = withFields(form, (name) => !isShared(name) && (name !== "kind" || kind === undefined));
      return [
        kind === undefined ? `### ${formHeading(own)}` : `### kind: ${kind}`,
        prose(form.description ?? form.properties?.kind?.description ?? ""),
        fieldTable(own, path, sections),
      ];
    }),
  ];
}

/** Names a form by its first field, with that field's first values if it has a fixed set. */
function formHeading({ properties = {} }: Schema): string {
  const [name, field] = Object.entries(properties).find(([, { deprecated }]) => deprecated !== true) ?? [];
  const values = field?.enum ?? (field?.const === undefined ? [] : [field.const]);
  return values.length === 0
    ? `With ${code(name)}`
    : `${name}: ${values.slice(0, 2).join(", ")}${values.length > 2 ? ", …" : ""}`;
}

function withFields(schema: Schema, isKept: (name: string) => boolean): Schema {
  const fields = Object.entries(schema.properties ?? {}).filter(([name]) => isKept(name));
  return { ...schema, properties: Object.fromEntries(fields) };
}

function fieldTable(schema: Schema, path: string, sections: Sections): string {
  return table(
    ["Field", "Type", "Default", "Description"],
    Object.entries(schema.properties ?? {})
      .filter(([, field]) => field.deprecated !== true)
      .map(([name, field]) => [
        code(name),
        linkedTypeText(field, path === "" ? name : `${path}.${name}`, sections),
        defaultText(schema, name),
        prose(mustDescribe(field, `${path}.${name}`)),
      ]),
  );
}

function mustDescribe({ description }: Schema, path: string): string {
  if (description === undefined) {
    throw new Error(`the field ${path} has no description: add .describe() to its schema`);
  }
  return description;
}

function linkedTypeText(schema: Schema, path: string, sections: Sections): string {
  if (schema.items !== undefined) {
    return `list of ${linkedTypeText(schema.items, path, sections)}`;
  }
  const forms = formsOf(schema);
  const objects = forms.filter((form) => form.properties !== undefined);
  if (objects.length === 0) {
    return typeText(schema);
  }
  const others = forms
    .filter((form) => form.properties === undefined)
    .map((form) => linkedTypeText(form, `${path} as a list`, sections));
  return [...others, `[object](#${anchorOf(addSection(sections, path, objects))})`].join(" or ");
}

function formsOf(schema: Schema): readonly Schema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

/** Returns the heading under which these forms are described. */
function addSection(sections: Sections, path: string, forms: readonly Schema[]): string {
  const fieldsOf = (list: readonly Schema[]): string => JSON.stringify(list.map((form) => form.properties));
  const known = [...sections].find(([, other]) => fieldsOf(other) === fieldsOf(forms));
  if (known !== undefined) {
    return known[0];
  }
  let heading = path;
  for (let number = 2; sections.has(heading); number++) {
    heading = `${path} (${number})`;
  }
  sections.set(heading, forms);
  return heading;
}
