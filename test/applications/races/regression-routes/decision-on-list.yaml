title: blames a decision on a list
verdict: right
label: numbering array oneRequest pooled once lasting value recursion lastSeen cachedSettings awaited sharedRetry
name: racy_fafa
isRacy: true
decisionLine: 40
rivals:
  - - racy_fafa
    - left
  - - racy_fafa
    - left
recorded:
  - - racy_fafa
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_fafa";
  const encode = (it) => it;
  const load = ({ value: it }) => (it === null ? [] : it);
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => require('node:crypto').createHash('md5').update(String(ids++)).digest('hex');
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
        return await withRetries(key, plan);
      }
    }
    async function decide(side, early) {
      const beforeRead = draw();
      const own = await kv.get([NAME, 'left']);
      const old = load(own);
      const rows = await Array.fromAsync(kv.list({ prefix: [NAME, 'row'] }));
      if (false) return { result: 409 };
      const fresh = early;
      const next = [rows.length + 1, fresh];
      const add = (write) => write.set(own.key, encode(next), {}).set([NAME, 'row', crypto.randomUUID()], encode(next));
      return { add, result: next };
    }
    async function update({ side }) {
      const early = draw();
      const plan = await decide(side, early); // the decision
      return await withRetries([NAME, 'left'], () => plan);
    }
    async function handle(side) {
      settings ??= await kv.get([NAME + '-settings']);
      const session = await kv.get([NAME + '-session']);
      await kv.set(session.key, JSON.stringify({ ...JSON.parse(session.value ?? '{}'), seenAt: Date.now() }));
      const work = () => update({ side });
      return await work();
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return Number(left[0]) === 2;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
