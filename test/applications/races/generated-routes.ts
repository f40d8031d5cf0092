// Draws routes whose answers are known. Each seed gives a racy route and its twin, which differs only by a check in its commit, or by
// deciding inside the retry function.
// An invariant confirms each answer on Deno's own store, so the oracle shares nothing with the search.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { openKv } from "@deno/kv";
import { createPrng, mustExist } from "@kvorum/base";
import type { RaceReport } from "kvorum/testing";
import type { Routes } from "./replayed-application.ts";

export interface GeneratedRoute {
  /** Of its module, and the start of its paths and keys. */
  readonly name: string;
  /** The seed and the choices. */
  readonly label: string;
  readonly isRacy: boolean;
  /** A CommonJS module that exports a RouteModule. */
  readonly source: string;
  /** Of the decision outside a correct retry function. Absent if the route has no such function. */
  readonly decisionLine?: number;
  /** Two requests that break the racy twin if they are concurrent: each a path and a body. */
  readonly rivals: readonly (readonly [path: string, body: string])[];
  readonly recorded: GeneratedRoute["rivals"];
}

export type RouteModule = (
  kv: unknown,
  beforeCommit?: () => Promise<void>,
) => {
  readonly routes: Routes;
  readonly onMessage?: (message: unknown) => Promise<unknown>;
  /** Resolves when the work after the responses so far has ended. */
  readonly settled: () => Promise<unknown>;
  /** After the two rivals. */
  readonly isIntact: () => Promise<boolean>;
};

export type Verdict = "right" | "false pass" | "false race" | "wrong line" | "not checked";

/** Source text. A pattern has read `own`, whose list is `old`, and stores the list `next` there. */
interface Pattern {
  readonly read?: string;
  readonly refuse?: string;
  readonly next: string;
  readonly write?: string;
  /** Of the lists `left` and `right`, and the number of successful `commits`. */
  readonly intact: string;
  /** The rivals have different bodies, and with "keys" each writes a key of its own. */
  readonly sides?: "fields" | "keys";
}

const PATTERNS: Readonly<Record<string, Pattern>> = {
  counter: { next: "[Number(old[0] ?? 0) + 1, fresh]", intact: "Number(left[0]) === 2" },
  append: { next: "[...old, fresh]", intact: "left.length === 2" },
  deadline: {
    next: "[Math.max(Number(old[0] ?? 0), Date.now()) + 30 * 864e5, fresh]",
    intact: "Number(left[0]) > Date.now() + 59 * 864e5",
  },
  fields: {
    sides: "fields",
    next: "side === 'left' ? [fresh, old[1] ?? 'none'] : [old[0] ?? 'none', fresh]",
    intact: "!left.includes('none')",
  },
  unique: { refuse: "own.value !== null", next: "['ada', fresh]", intact: "commits === 1" },
  overdraft: {
    sides: "keys",
    read: "const other = await kv.get([NAME, side === 'left' ? 'right' : 'left']);",
    refuse: "Number(old[0] ?? 50) + Number(load(other)[0] ?? 50) < 80",
    next: "[Number(old[0] ?? 50) - 80, fresh]",
    intact: "commits === 1",
  },
  quota: {
    read: "const rows = await Array.fromAsync(kv.list({ prefix: [NAME, 'row'] }));",
    refuse: "rows.length > 0",
    next: "[fresh]",
    write: ".set([NAME, 'row', crypto.randomUUID()], encode(next))",
    intact: "commits === 1",
  },
  numbering: {
    read: "const rows = await Array.fromAsync(kv.list({ prefix: [NAME, 'row'] }));",
    next: "[rows.length + 1, fresh]",
    write: ".set([NAME, 'row', crypto.randomUUID()], encode(next))",
    intact: "Number(left[0]) === 2",
  },
};
const ENCODINGS = {
  object: ["({ ...it })", "Object.values(it)"],
  array: ["it", "it"],
  map: ["new Map(it.entries())", "[...it.values()]"],
  json: ["JSON.stringify(it)", "JSON.parse(it)"],
  nested: ["({ version: 1, data: JSON.stringify(it) })", "JSON.parse(it.data)"],
  bytes: ["new TextEncoder().encode(JSON.stringify(it))", "JSON.parse(new TextDecoder().decode(it))"],
  base64: ["btoa(JSON.stringify(it))", "JSON.parse(atob(it))"],
  compressed: [
    "zlib.deflateSync(JSON.stringify(it)).toString('hex')",
    "JSON.parse(zlib.inflateSync(Buffer.from(it, 'hex')))",
  ],
  joined: ["it.join('|')", "it.split('|')"],
};
const CONTENTS = {
  fixed: "'hello'",
  uuid: "crypto.randomUUID()",
  ulid: "Date.now().toString(32) + [...crypto.getRandomValues(new Uint8Array(16))].map((it) => (it % 32).toString(32)).join('')",
  date: "new Date()",
  iso: "new Date().toISOString()",
  epoch: "Date.now()",
  random: "Math.random()",
  die: "1 + Math.floor(Math.random() * 6)",
  randomInt: "require('node:crypto').randomInt(6)",
  shuffle: "[...'abcdef'].map((card) => [Math.random(), card]).sort().map(([, card]) => card).join('')",
  // Like an id from a pool of random bytes, it depends on memory that outlives a run.
  pooled: "require('node:crypto').createHash('md5').update(String(ids++)).digest('hex')",
  shuffledInPlace: "words.sort(() => Math.random() - 0.5)[0]",
  roundRobin: "words[ids++ % 3]",
  // Overlapping parts of a buffer that is refilled from Math.random().
  buffered: `((ids %= 64) === 0 && (pool = Array.from({ length: 80 }, () => Math.floor(Math.random() * 36).toString(36)).join('')), 'id' + pool.slice(ids, ++ids + 10))`,
};
const EXPIRIES = { lasting: "{}", expiring: "{ expireIn: 3_600_000 }" };
const RESPONSES = { nothing: "204", value: "next", link: "'/show/' + encodeURIComponent(fresh)" };
/** What follows a failed check. */
const RETRIES = {
  loop: "",
  pause: "await new Promise((done) => setTimeout(done, 1 + Math.random() * 4));",
  recursion: "return await update(job);",
};
const QUEUE_RETRIES = {
  ...RETRIES,
  enqueue: "return await kv.enqueue(job, { delay: 1000 });",
  enqueueCounted: "return await kv.enqueue({ ...job, attempt: (job.attempt ?? 0) + 1 });",
};
const DRAWS = { once: "early", again: "draw()", beforeRead: "beforeRead" };
/** All are free of races. */
const MIDDLEWARE = {
  none: "",
  sumLimiter: `if ((await kv.get([NAME + '-banned'])).value) return 429;
    await kv.atomic().sum([NAME + '-limit'], 1n).commit();`,
  windowLimiter: `for (;;) {
      const hits = await kv.get([NAME + '-limit']);
      const { count, until } = JSON.parse(hits.value ?? 'null') ?? { count: 0, until: Date.now() + 60_000 };
      if (count > 100) return 429;
      if ((await kv.atomic().check(hits).set(hits.key, JSON.stringify({ count: count + 1, until })).commit()).ok) break;
    }`,
  lastSeen: `const session = await kv.get([NAME + '-session']);
    await kv.set(session.key, JSON.stringify({ ...JSON.parse(session.value ?? '{}'), seenAt: Date.now() }));`,
};

/** How a handler runs `work`, a function that returns the response. */
const TIMINGS = {
  awaited: "return await work();",
  notAwaited: "void track(work()); return 202;",
  waitUntil: "context.waitUntil(kv.get([NAME + '-log']).then(work)); return 202;",
  timer: "void track(new Promise((done) => setTimeout(() => done(work()), 5))); return 202;",
  timerBeforeCommit: "void track(work()); return 202;",
  afterFileRead: "void track(require('node:fs/promises').readFile(__filename).then(work)); return 202;",
};
/** None changes what is stored. */
const CACHES = {
  uncached: "",
  cachedSettings: "settings ??= await kv.get([NAME + '-settings']);",
  cachedBriefly: `if (settings === undefined) {
      settings = await kv.get([NAME + '-settings']);
      setTimeout(() => { settings = undefined; }, 20).unref();
    }`,
  counted: "visits.set(side, (visits.get(side) ?? 0) + 1);",
};
const DECISION = "// the decision";

export function twinsOf(seed: number): readonly GeneratedRoute[] {
  return [true, false].map((isRacy) => drawRoute(seed, isRacy));
}

export function loadRoute({ name, source }: GeneratedRoute, directory: string): RouteModule {
  const file = join(directory, `${name}.cjs`);
  writeFileSync(file, source);
  return createRequire(file)(file);
}

/** Whether the two rivals break the route's invariant on the store of @deno/kv, when both read before either commits. */
export async function breaksOnDeno({ rivals }: GeneratedRoute, create: RouteModule): Promise<boolean> {
  const kv = await openKv("", { implementation: "in-memory" });
  const messages: unknown[] = [];
  const bothHaveRead = Promise.withResolvers<void>();
  let arrivals = 0;
  const beforeCommit = async (): Promise<void> =>
    ++arrivals < rivals.length ? await bothHaveRead.promise : bothHaveRead.resolve();
  const { routes, onMessage, settled, isIntact } = create(
    Object.assign(kv, { enqueue: (it: unknown) => messages.push(it) }),
    beforeCommit,
  );
  await Promise.all(rivals.map(([path, body]) => routes[path]?.(body)));
  await settled();
  while (messages.length > 0) {
    await Promise.all(messages.splice(0).map((message) => onMessage?.(message)));
  }
  return !(await isIntact().finally(() => kv.close()));
}

export function verdictOf({ name, isRacy, decisionLine }: GeneratedRoute, report: RaceReport): Verdict {
  const isOwn = (text: string): boolean => new RegExp(`\\b${name}\\b`).test(text);
  const races = report.findings.filter(({ kind, site, routes }) => kind === "race" && isOwn(site || routes.join()));
  if (races.length > 0) {
    const isLocated = decisionLine === undefined || races.every(({ site }) => site.endsWith(`:${decisionLine}`));
    return isRacy ? (isLocated ? "right" : "wrong line") : "false race";
  }
  const isSearched = report.writeLines?.some((line) => line.isSearched && isOwn(line.site));
  if (!isSearched || report.notChecked.some(({ names }) => names.every(isOwn))) {
    return "not checked";
  }
  return isRacy ? "false pass" : "right";
}

function drawRoute(seed: number, isRacy: boolean): GeneratedRoute {
  const prng = createPrng(seed, "routes");
  prng.float(); // the first draw of similar seeds is similar
  const choices: string[] = [];
  const pick = <T>(options: Readonly<Record<string, T>>): T => {
    const entries = Object.entries(options);
    const [choice, value] = mustExist(entries[prng.integer(0, entries.length - 1)], "a choice");
    choices.push(choice);
    return value;
  };
  // Digits would look like an id.
  const name = `${isRacy ? "racy" : "safe"}_${String(seed).replace(/\d/g, (digit) => "abcdefghij".charAt(Number(digit)))}`;
  const pattern = pick(PATTERNS);
  const { read = "", refuse = "false", next, intact, sides } = pattern;
  const [encode, decode] = pick(ENCODINGS);
  const shape = pick({ oneRoute: "one", oneRequest: "single", twoRoutes: "two", queue: "queue" });
  const isQueued = shape === "queue";
  const [content, draw, expiry, response] = [pick(CONTENTS), pick(DRAWS), pick(EXPIRIES), pick(RESPONSES)];
  const [retry, middleware, cache] = [pick(isQueued ? QUEUE_RETRIES : RETRIES), pick(MIDDLEWARE), pick(CACHES)];
  const timing = isQueued || prng.float() < 0.4 ? TIMINGS.awaited : pick(TIMINGS);
  // Without a response to show it, a key that is created twice is just what the later request alone would store.
  const isUnseen = pattern === PATTERNS.unique && timing !== TIMINGS.awaited;
  const write = isUnseen ? ".set([NAME, 'account', crypto.randomUUID()], 1)" : (pattern.write ?? "");
  const pause = choices.includes("timerBeforeCommit") ? "await new Promise((done) => setTimeout(done, 5));" : "";
  const isShared = !isQueued && pick({ ownLoop: false, ownLoopToo: false, sharedRetry: true });
  const ownKey = `[NAME, ${sides === "keys" ? "side" : "'left'"}]`;
  const checks = [...(sides === "keys" ? ["own"] : []), ...(isRacy ? [] : [sides === "keys" ? "other" : "own"])];
  const ownLoop = `async function update(job) {
    const { side } = job;
    const early = draw();
    for (;;) {
      const beforeRead = draw();
      ${isQueued ? "const done = await kv.get([NAME + '-done', job.id]); if (done.value) return;" : ""}
      const own = await kv.get(${ownKey});
      const old = load(own);
      ${read}
      if (${refuse}) return 409;
      const fresh = ${draw};
      const next = ${next};
      const write = kv.atomic().check(${checks}).set(own.key, encode(next), ${expiry})${write};
      ${pause}
      await beforeCommit?.();
      if ((await write${isQueued ? ".check(done).set(done.key, true)" : ""}.commit()).ok) {
        commits++;
        return ${response};
      }
      ${retry}
    }
  }`;
  const sharedRetry = `async function withRetries(key, plan) {
    for (;;) {
      const entry = await kv.get(key);
      const { add, result } = await plan();
      if (add === undefined) return result;
      ${pause}
      await beforeCommit?.();
      if ((await add(kv.atomic().check(entry)).commit()).ok) {
        commits++;
        return result;
      }
      ${retry === RETRIES.recursion ? "return await withRetries(key, plan);" : retry}
    }
  }
  async function decide(side, early) {
    const beforeRead = draw();
    const own = await kv.get(${ownKey});
    const old = load(own);
    ${read}
    if (${refuse}) return { result: 409 };
    const fresh = ${draw};
    const next = ${next};
    const add = (write) => write${sides === "keys" && !isRacy ? ".check(other)" : ""}.set(own.key, encode(next), ${expiry})${write};
    return { add, result: ${response} };
  }
  async function update({ side }) {
    const early = draw();
    ${isRacy ? `const plan = await decide(side, early); ${DECISION}` : ""}
    return await withRetries(${ownKey}, () => ${isRacy ? "plan" : "decide(side, early)"});
  }`;
  const source = `const { Buffer } = require("node:buffer");
const zlib = require("node:zlib");
const NAME = "${name}";
const encode = (it) => ${encode};
const load = ({ value: it }) => (it === null ? [] : ${decode});
module.exports = (kv, beforeCommit) => {
  let [commits, ids, pool, settings] = [0, 0];
  const [visits, pending] = [new Map(), new Set()];
  const words = ["apple", "brick", "cloud", "dance", "eagle"];
  const draw = () => ${content};
  const track = (work) => pending.add(work.catch(() => {}));
  const context = { waitUntil: track };
  ${isShared ? sharedRetry : ownLoop}
  async function handle(side) {
    ${cache}
    ${middleware}
    const work = () => update({ side });
    ${isQueued ? "await kv.enqueue({ name: NAME, side, id: crypto.randomUUID() }); return 202;" : timing}
  }
  async function isIntact() {
    const left = load(await kv.get([NAME, "left"]));
    return ${intact};
  }
  const settled = () => Promise.all(pending);
  return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact, ${isQueued ? "onMessage: update" : ""} };
};
`;
  const decisionLine = source.split("\n").findIndex((line) => line.endsWith(DECISION)) + 1;
  const rivals = [
    [name, "left"],
    [shape === "two" ? `${name}/other` : name, sides === undefined ? "left" : "right"],
  ] as const;
  const recorded = rivals.slice(0, (shape === "single" || isQueued) && sides === undefined ? 1 : 2);
  return {
    name,
    label: `seed ${seed}, ${isRacy ? "racy" : "safe"}: ${choices.join(" ")}`,
    isRacy,
    source,
    ...(decisionLine > 0 && { decisionLine }),
    rivals,
    recorded,
  };
}
