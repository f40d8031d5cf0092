title: passes a retry beside a middleware's overwrite
verdict: right
label: deadline json oneRoute buffered once expiring nothing loop lastSeen uncached sharedRetry
name: safe_cadh
isRacy: false
rivals:
  - - safe_cadh
    - left
  - - safe_cadh
    - left
recorded:
  - - safe_cadh
    - left
  - - safe_cadh
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "safe_cadh";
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

      }
    }
    async function decide(side, early) {
      const beforeRead = draw();
      const own = await kv.get([NAME, 'left']);
      const old = load(own);

      if (false) return { result: 409 };
      const fresh = early;
      const next = [Math.max(Number(old[0] ?? 0), Date.now()) + 30 * 864e5, fresh];
      const add = (write) => write.set(own.key, encode(next), { expireIn: 3_600_000 });
      return { add, result: 204 };
    }
    async function update({ side }) {
      const early = draw();

      return await withRetries([NAME, 'left'], () => decide(side, early));
    }
    async function handle(side) {

      const session = await kv.get([NAME + '-session']);
      await kv.set(session.key, JSON.stringify({ ...JSON.parse(session.value ?? '{}'), seenAt: Date.now() }));
      const work = () => update({ side });
      return await work();
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return Number(left[0]) > Date.now() + 59 * 864e5;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
