title: finds an entry that a retry loses among ids from memory
verdict: right
label: append json oneRequest buffered once lasting value pause windowLimiter cachedSettings notAwaited sharedRetry
name: racy_ebaa
isRacy: true
decisionLine: 40
rivals:
  - - racy_ebaa
    - left
  - - racy_ebaa
    - left
recorded:
  - - racy_ebaa
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_ebaa";
  const encode = (it) => JSON.stringify(it);
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(it));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => ((ids %= 64) === 0 && (pool = Array.from({ length: 80 }, () => Math.floor(Math.random() * 36).toString(36)).join('')), 'id' + pool.slice(ids, ++ids + 10));
    const track = (work) => pending.add(work.catch(() => {}));
    const context = { waitUntil: track };
    async function withRetries(key, plan) {
      for (;;) {
        const entry = await kv.get(key);
        const { add, result } = await plan();
        if (add === undefined) return result;

        await beforeCommit?.();
        if ((await add(kv.atomic().check(entry)).commit()).ok) {
          commits++;
          return result;
        }
        await new Promise((done) => setTimeout(done, 1 + Math.random() * 4));
      }
    }
    async function decide(side, early) {
      const beforeRead = draw();
      const own = await kv.get([NAME, 'left']);
      const old = load(own);

      if (false) return { result: 409 };
      const fresh = early;
      const next = [...old, fresh];
      const add = (write) => write.set(own.key, encode(next), {});
      return { add, result: next };
    }
    async function update({ side }) {
      const early = draw();
      const plan = await decide(side, early); // the decision
      return await withRetries([NAME, 'left'], () => plan);
    }
    async function handle(side) {
      settings ??= await kv.get([NAME + '-settings']);
      for (;;) {
        const hits = await kv.get([NAME + '-limit']);
        const { count, until } = JSON.parse(hits.value ?? 'null') ?? { count: 0, until: Date.now() + 60_000 };
        if (count > 100) return 429;
        if ((await kv.atomic().check(hits).set(hits.key, JSON.stringify({ count: count + 1, until })).commit()).ok) break;
      }
      const work = () => update({ side });
      void track(work()); return 202;
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return left.length === 2;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
