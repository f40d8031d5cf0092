// A copy's exports as the code of another region sees them. All copies share one thread, so only the async context says where code runs.

/** Runs `work` in the copy's region. */
export type EnterCopy = <T>(work: () => T) => T;

/** The tags of modules, plain objects and instances of classes. A proxy would break a built-in object, such as a Date. */
const CONTAINER_TAGS: readonly string[] = ["[object Module]", "[object Object]"];

const originals = new WeakMap<object, object>();

/**
 * Makes every function below an export, as in `app.db.save`, run through `enter`. Arguments and results are not bound: they are the
 * data of a request and its response.
 */
export function bindExport(value: unknown, enter: EnterCopy): unknown {
  if (typeof value !== "function" && !CONTAINER_TAGS.includes(Object.prototype.toString.call(value))) {
    return value;
  }
  const original: object = Object(value);
  // A proxy cannot replace a frozen property.
  const target = typeof value === "object" && Object.isFrozen(original) ? { ...original } : original;
  const bound = new Proxy(target, {
    get(_, name) {
      const found = enter(() => Reflect.get(original, name));
      const own = Object.getOwnPropertyDescriptor(target, name);
      return own?.configurable === false && own.writable === false ? found : bindExport(found, enter);
    },
    set: (_, name, changed) => Reflect.set(original, name, changed),
    // A method may use private fields, which a proxy lacks.
    apply: (_, self, values) => enter(() => Reflect.apply(Object(original), originalOf(self), values.map(originalOf))),
  });
  originals.set(bound, original);
  return bound;
}

function originalOf(value: unknown): unknown {
  return originals.get(Object(value)) ?? value;
}
