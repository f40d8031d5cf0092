// A Deno program: prints what each database holds, and then where its new versionstamps sort.
// Arguments: the module kvorum/register, then deno=FILE for Deno's own engine or kvorum=PATH for a store.
const [register, ...databases] = Deno.args;
const openers = { deno: Deno.openKv.bind(Deno) };
await import(register);
openers.kvorum = Deno.openKv;

const WHOLE = { depth: Infinity, iterableLimit: Infinity, strAbbreviateSize: Infinity, breakLength: Infinity };
const show = (value) => Deno.inspect(value, WHOLE);

const results = [];
for (const [engine, path] of databases.map((word) => word.split("="))) {
  using kv = await openers[engine](path);
  const entries = await Array.fromAsync(kv.list({ prefix: [] }));
  const firstParts = Map.groupBy(entries, ({ key }) => show(key[0]));
  results.push({
    records: entries.map(({ key, value }) => `${show(key)} ${show(value)}`),
    versionstamps: entries.map(({ versionstamp }) => versionstamp),
    isSession: entries.map(({ key }) => key[0] === "session"),
    firstPartCounts: [...firstParts.values()].map(({ length }) => length),
    nextVersionstamp: (await kv.set(["log", kv.commitVersionstamp()], "new")).versionstamp,
    lastOfLog: (await kv.list({ prefix: ["log"] }, { reverse: true }).next()).value.value,
  });
}
console.log(JSON.stringify(results));
