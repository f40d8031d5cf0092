title: passes a retry that draws a whole cycle of values
verdict: right
label: append base64 twoRoutes roundRobin beforeRead lasting link recursion windowLimiter cachedBriefly waitUntil ownLoop
name: safe_cahc
isRacy: false
rivals:
  - - safe_cahc
    - left
  - - safe_cahc/other
    - left
recorded:
  - - safe_cahc
    - left
  - - safe_cahc/other
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "safe_cahc";
  const encode = (it) => btoa(JSON.stringify(it));
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(atob(it)));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => words[ids++ % 3];
    const track = (work) => pending.add(work.catch(() => {}));
    const context = { waitUntil: track };
    async function update(job) {
      const { side } = job;
      const early = draw();
      for (;;) {
        const beforeRead = draw();

        const own = await kv.get([NAME, 'left']);
        const old = load(own);

        if (false) return 409;
        const fresh = beforeRead;
        const next = [...old, fresh];
        const write = kv.atomic().check(own).set(own.key, encode(next), {});

        await beforeCommit?.();
        if ((await write.commit()).ok) {
          commits++;
          return '/show/' + encodeURIComponent(fresh);
        }
        return await update(job);
      }
    }
    async function handle(side) {
      if (settings === undefined) {
        settings = await kv.get([NAME + '-settings']);
        setTimeout(() => { settings = undefined; }, 20).unref();
      }
      for (;;) {
        const hits = await kv.get([NAME + '-limit']);
        const { count, until } = JSON.parse(hits.value ?? 'null') ?? { count: 0, until: Date.now() + 60_000 };
        if (count > 100) return 429;
        if ((await kv.atomic().check(hits).set(hits.key, JSON.stringify({ count: count + 1, until })).commit()).ok) break;
      }
      const work = () => update({ side });
      context.waitUntil(kv.get([NAME + '-log']).then(work)); return 202;
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return left.length === 2;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
