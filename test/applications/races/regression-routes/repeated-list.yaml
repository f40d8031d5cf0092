title: passes a list that a retry repeats
verdict: right
label: quota bytes oneRequest buffered again lasting value recursion lastSeen counted timerBeforeCommit ownLoopToo
name: safe_cage
isRacy: false
rivals:
  - - safe_cage
    - left
  - - safe_cage
    - left
recorded:
  - - safe_cage
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "safe_cage";
  const encode = (it) => new TextEncoder().encode(JSON.stringify(it));
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(new TextDecoder().decode(it)));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => ((ids %= 64) === 0 && (pool = Array.from({ length: 80 }, () => Math.floor(Math.random() * 36).toString(36)).join('')), 'id' + pool.slice(ids, ++ids + 10));
    const track = (work) => pending.add(work.catch(() => {}));
    const context = { waitUntil: track };
    async function update(job) {
      const { side } = job;
      const early = draw();
      for (;;) {
        const beforeRead = draw();

        const own = await kv.get([NAME, 'left']);
        const old = load(own);
        const rows = await Array.fromAsync(kv.list({ prefix: [NAME, 'row'] }));
        if (rows.length > 0) return 409;
        const fresh = draw();
        const next = [fresh];
        const write = kv.atomic().check(own).set(own.key, encode(next), {}).set([NAME, 'row', crypto.randomUUID()], encode(next));
        await new Promise((done) => setTimeout(done, 5));
        await beforeCommit?.();
        if ((await write.commit()).ok) {
          commits++;
          return next;
        }
        return await update(job);
      }
    }
    async function handle(side) {
      visits.set(side, (visits.get(side) ?? 0) + 1);
      const session = await kv.get([NAME + '-session']);
      await kv.set(session.key, JSON.stringify({ ...JSON.parse(session.value ?? '{}'), seenAt: Date.now() }));
      const work = () => update({ side });
      void track(work()); return 202;
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return commits === 1;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
