title: blames the decision if a timer precedes each commit
verdict: right
label: fields json oneRequest shuffle once expiring link pause lastSeen cachedSettings timerBeforeCommit sharedRetry
name: racy_dadf
isRacy: true
decisionLine: 40
rivals:
  - - racy_dadf
    - left
  - - racy_dadf
    - right
recorded:
  - - racy_dadf
    - left
  - - racy_dadf
    - right
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_dadf";
  const encode = (it) => JSON.stringify(it);
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(it));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    const draw = () => [...'abcdef'].map((card) => [Math.random(), card]).sort().map(([, card]) => card).join('');
    const track = (work) => pending.add(work.catch(() => {}));
    const context = { waitUntil: track };
    async function withRetries(key, plan) {
      for (;;) {
        const entry = await kv.get(key);
        const { add, result } = await plan();
        if (add === undefined) return result;
        await new Promise((done) => setTimeout(done, 5));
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
      const next = side === 'left' ? [fresh, old[1] ?? 'none'] : [old[0] ?? 'none', fresh];
      const add = (write) => write.set(own.key, encode(next), { expireIn: 3_600_000 });
      return { add, result: '/show/' + encodeURIComponent(fresh) };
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
      void track(work()); return 202;
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return !left.includes('none');
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
