title: reports no race that memory may have caused
verdict: not checked
label: fields nested twoRoutes shuffledInPlace again lasting link pause lastSeen cachedSettings notAwaited ownLoopToo
name: safe_haed
isRacy: false
rivals:
  - - safe_haed
    - left
  - - safe_haed/other
    - right
recorded:
  - - safe_haed
    - left
  - - safe_haed/other
    - right
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "safe_haed";
  const encode = (it) => ({ version: 1, data: JSON.stringify(it) });
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(it.data));
  module.exports = (kv, beforeCommit) => {
    let [commits, ids, pool, settings] = [0, 0];
    const [visits, pending] = [new Map(), new Set()];
    const words = ["apple", "brick", "cloud", "dance", "eagle"];
    // A shuffle by sorting. The case depends on the order of the comparisons, which differs between versions of V8.
    const isBefore = () => Math.random() < 0.5;
    function draw() {
      const isDescending = isBefore();
      let sorted = 2;
      while (sorted < words.length && isBefore() === isDescending) sorted++;
      if (isDescending) words.unshift(...words.splice(0, sorted).reverse());
      for (; sorted < words.length; sorted++) {
        let [low, high] = [0, sorted];
        while (low < high) isBefore() ? (high = (low + high) >> 1) : (low = ((low + high) >> 1) + 1);
        words.splice(low, 0, ...words.splice(sorted, 1));
      }
      return words[0];
    }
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
        const fresh = draw();
        const next = side === 'left' ? [fresh, old[1] ?? 'none'] : [old[0] ?? 'none', fresh];
        const write = kv.atomic().check(own).set(own.key, encode(next), {});

        await beforeCommit?.();
        if ((await write.commit()).ok) {
          commits++;
          return '/show/' + encodeURIComponent(fresh);
        }
        await new Promise((done) => setTimeout(done, 1 + Math.random() * 4));
      }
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
