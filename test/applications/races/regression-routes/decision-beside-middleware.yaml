title: blames the decision, and not a middleware's overwrite
verdict: right
label: unique object oneRoute random once lasting link pause lastSeen cachedBriefly sharedRetry
name: racy_cbbg
isRacy: true
decisionLine: 40
rivals:
  - - racy_cbbg
    - left
  - - racy_cbbg
    - left
recorded:
  - - racy_cbbg
    - left
  - - racy_cbbg
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_cbbg";
  const encode = (it) => ({ ...it });
  const load = ({ value: it }) => (it === null ? [] : Object.values(it));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => Math.random();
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

      if (own.value !== null) return { result: 409 };
      const fresh = early;
      const next = ['ada', fresh];
      const add = (write) => write.set(own.key, encode(next), {});
      return { add, result: '/show/' + encodeURIComponent(fresh) };
    }
    async function update({ side }) {
      const early = draw();
      const plan = await decide(side, early); // the decision
      return await withRetries([NAME, 'left'], () => plan);
    }
    async function handle(side) {
      if (settings === undefined) {
        settings = await kv.get([NAME + '-settings']);
        setTimeout(() => { settings = undefined; }, 20).unref();
      }
      const session = await kv.get([NAME + '-session']);
      await kv.set(session.key, JSON.stringify({ ...JSON.parse(session.value ?? '{}'), seenAt: Date.now() }));
      const work = () => update({ side });
      return await work();
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return commits === 1;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
