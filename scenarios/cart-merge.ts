// Two users in two regions share a shopping cart: a scenario that YAML cannot express.
//
// Ada in Virginia and Chen in Singapore add items to a shared cart by read-modify-write. Without a check, Chen's write
// silently overwrites what Ada added since his read, although every write is acknowledged. With a versionstamp check
// his write fails and is retried on top of hers. What to look at in the report:
//   - the counts of `play`: items added, and items missing at the end, for the blind and the checked cart;
//   - transactions in Singapore: two round trips, and two more per conflict;
//   - durability: no acknowledged write is lost. The lost updates are the application's bug.
import { defineScenario, type ScenarioKv, type Stage } from "kvorum/scenario";

const THINGS_EACH = 20;
const BETWEEN_MS = 600;
/** The maximum attempts of one checked write. */
const TRIES_MAX = 20;

type Cart = readonly string[];

interface Shop {
  readonly name: "blind" | "checked";
  readonly key: readonly string[];
  /** Acknowledged. Mutable. */
  readonly added: Set<string>;
}

interface Person {
  readonly name: string;
  readonly region: string;
}

const ADA: Person = { name: "ada", region: "us-east4" };
const CHEN: Person = { name: "chen", region: "asia-southeast1" };

export const scenario = defineScenario(
  {
    name: "cart-merge",
    title: "Two users share a cart: blind writes lose items, checked writes do not",
    description:
      "Ada in Virginia and Chen in Singapore fill one cart with blind writes, and another with versionstamp checks.",
    topology: "deploy",
    duration: "14s",
    expectations: [
      { metric: "workload", workload: "play", count: "blindAdded", equals: 2 * THINGS_EACH },
      { metric: "workload", workload: "play", count: "blindMissing", above: 0 },
      { metric: "workload", workload: "play", count: "checkedAdded", equals: 2 * THINGS_EACH },
      { metric: "workload", workload: "play", count: "checkedMissing", equals: 0 },
      { metric: "workload", workload: "play", count: "checkedOvertaken", above: 0 },
      { metric: "transactionMs", region: ADA.region, percentile: "p50", below: 60 },
      { metric: "transactionMs", region: CHEN.region, percentile: "p50", timesRttTo: ADA.region, atLeast: 2 },
    ],
  },
  async (stage) => {
    const shops: readonly Shop[] = [
      { name: "blind", key: ["cart", "blind"], added: new Set() },
      { name: "checked", key: ["cart", "checked"], added: new Set() },
    ];
    await Promise.all(shops.flatMap((shop) => [ADA, CHEN].map((person) => fill(stage, person, shop))));
    const kv = await stage.openClient(ADA.region);
    for (const shop of shops) {
      await look(stage, kv, shop);
    }
  },
);

/** Adds items one at a time, at intervals. */
async function fill(stage: Stage, { name, region }: Person, shop: Shop): Promise<void> {
  const kv = await stage.openClient(region);
  const pauses = stage.random.stream(`${shop.name}/${name}`);
  for (let i = 0; i < THINGS_EACH && !stage.signal.aborted; i++) {
    await stage.until(i * BETWEEN_MS + pauses.integer(0, BETWEEN_MS));
    const thing = `${name}'s ${i}`;
    if (await stage.measure(region, "transaction", () => put(stage, kv, { shop, thing }))) {
      shop.added.add(thing);
      stage.count(`${shop.name}Added`, 1);
    }
  }
}

/** @returns whether it was acknowledged */
async function put(
  stage: Stage,
  kv: ScenarioKv,
  { shop, thing }: { readonly shop: Shop; readonly thing: string },
): Promise<boolean> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const { value, versionstamp } = await kv.get<Cart>(shop.key, { consistency: "strong" });
    const write = kv.atomic().set(shop.key, [...(value ?? []), thing]);
    const { ok } = await (shop.name === "checked" ? write.check({ key: shop.key, versionstamp }) : write).commit();
    if (ok) {
      return true;
    }
    stage.count(`${shop.name}Overtaken`, 1);
  }
  return false;
}

async function look(stage: Stage, kv: ScenarioKv, { name, key, added }: Shop): Promise<void> {
  const { value } = await kv.get<Cart>(key, { consistency: "strong" });
  const found = new Set(value ?? []);
  stage.count(`${name}Missing`, [...added].filter((thing) => !found.has(thing)).length);
}
