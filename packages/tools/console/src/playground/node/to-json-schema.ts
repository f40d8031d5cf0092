// Every zod schema has methods that convert it to JSON Schema. The playground calls none, so the download leaves their code out.
export function createToJSONSchemaMethod(): () => never {
  return () => {
    throw new Error("the playground cannot convert a schema to JSON Schema");
  };
}

export function createStandardJSONSchemaMethod(): () => never {
  return createToJSONSchemaMethod();
}
