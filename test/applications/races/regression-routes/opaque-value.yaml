title: does not pass an outdated decision whose value is opaque
verdict: not checked
label: deadline compressed twoRoutes pooled beforeRead expiring nothing loop sumLimiter cachedBriefly waitUntil sharedRetry
name: racy_gbdg
isRacy: true
decisionLine: 40
rivals:
  - - racy_gbdg
    - left
  - - racy_gbdg/other
    - left
recorded:
  - - racy_gbdg
    - left
  - - racy_gbdg/other
    - left
source: |
  const { Buffer } = require("node:buffer");
  const zlib = require("node:zlib");
  const NAME = "racy_gbdg";
  const encode = (it) => zlib.deflateSync(JSON.stringify(it)).toString('hex');
  const load = ({ value: it }) => (it === null ? [] : JSON.parse(zlib.inflateSync(Buffer.from(it, 'hex'))));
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

      }
    }
    async function decide(side, early) {
      const beforeRead = draw();
      const own = await kv.get([NAME, 'left']);
      const old = load(own);

      if (false) return { result: 409 };
      const fresh = beforeRead;
      const next = [Math.max(Number(old[0] ?? 0), Date.now()) + 30 * 864e5, fresh];
      const add = (write) => write.set(own.key, encode(next), { expireIn: 3_600_000 });
      return { add, result: 204 };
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
      if ((await kv.get([NAME + '-banned'])).value) return 429;
      await kv.atomic().sum([NAME + '-limit'], 1n).commit();
      const work = () => update({ side });
      context.waitUntil(kv.get([NAME + '-log']).then(work)); return 202;
    }
    async function isIntact() {
      const left = load(await kv.get([NAME, "left"]));
      return Number(left[0]) > Date.now() + 59 * 864e5;
    }
    const settled = () => Promise.all(pending);
    return { routes: { [NAME]: handle, [NAME + "/other"]: handle }, settled, isIntact,  };
  };
