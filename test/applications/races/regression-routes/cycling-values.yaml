title: finds a lost field among values that cycle in memory
verdict: right
label: fields base64 oneRequest roundRobin once expiring nothing recursion windowLimiter cachedBriefly ownLoop
name: racy_cadf
isRacy: true
rivals:
  - - racy_cadf
    - left
  - - racy_cadf
    - right
recorded:
  - - racy_cadf
    - left
  - - racy_cadf
    - right
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_cadf";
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
        const fresh = early;
        const next = side === 'left' ? [fresh, old[1] ?? 'none'] : [old[0] ?? 'none', fresh];
        const write = kv.atomic().check().set(own.key, encode(next), { expireIn: 3_600_000 });

        await beforeCommit?.();
        if ((await write.commit()).ok) {
          commits++;
          return 204;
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
      return await work();
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return !left.includes('none');
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
