// What console.log() prints for an atomic operation under Deno.
import type { AtomicCheck, KvEnqueueOptions, KvMutation } from "@kvorum/sdk";

export interface AtomicSteps {
  readonly checks: AtomicCheck[];
  readonly mutations: KvMutation[];
  readonly enqueues: (KvEnqueueOptions & { readonly message: unknown })[];
}

export function formatAtomicSteps(
  { checks, mutations, enqueues }: AtomicSteps,
  inspect: (value: unknown) => string,
): string {
  const line = (method: string, positional: readonly unknown[], named: object): string => {
    const fields = Object.entries(named).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}: ${inspect(value)}`,
    );
    const last = fields.length === 0 ? [] : [`{ ${fields.join(", ")} }`];
    return `\n  ${method}(${[...positional.map(inspect), ...last].join(", ")})`;
  };
  const lines = [
    ...checks.map(({ key, versionstamp }) => line("check", [], { key, versionstamp })),
    ...mutations.map((step) =>
      line(
        step.type,
        step.type === "delete" ? [step.key] : [step.key, step.value],
        step.type === "set" ? { expireIn: step.expireIn } : {},
      ),
    ),
    ...enqueues.map(({ message, delay, keysIfUndelivered: keys, backoffSchedule }) =>
      line("enqueue", [message], {
        delay: delay || undefined,
        keysIfUndelivered: keys?.length ? keys : undefined,
        backoffSchedule,
      }),
    ),
  ];
  return `AtomicOperation${lines.join("") || " (empty)"}`;
}
