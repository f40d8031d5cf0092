// The shop in four regions. With LOSS=1, its primary region is cut off and Oregon takes over.
import { defineScenario } from "kvorum/scenario";

const regions = ["europe-west3", "us-west1", "asia-southeast1", "australia-southeast1"];
const products = ["tea", "coffee", "cocoa"];
const loss = [
  { at: "8s", fault: { kind: "partition", a: "europe-west3" }, for: "10s" },
  { at: "9s", fault: { kind: "failover", to: "us-west1", force: true } },
] as const;

export const scenario = defineScenario({
  name: "shop",
  topology: regions, // the first is the primary
  regionLease: "2s",
  application: () => import("./shop.ts"),
  setup: (_, { app }) => app.stockShelves(products),
  duration: "24s",
  workloads: [
    {
      kind: "function",
      name: "visit",
      clientRegion: regions,
      ratePerSecond: 5, // in each region
      run: async (_, { app, number }) => {
        const product = `${products[number % products.length]}`;
        await app.fetch(`/product/${product}`);
        const signIn = await app.fetch("/signin", { method: "POST" });
        if (!signIn.ok) return;
        const headers = { authorization: await signIn.text() };
        await app.fetch("/cart", { method: "POST", headers, body: product });
        const checkout = await app.fetch("/checkout", { method: "POST", headers });
        await new Promise((resolve) => setTimeout(resolve, 500)); // the time until the next click
        if (checkout.ok) await app.fetch(`/order/${await checkout.text()}`);
      },
    },
  ],
  timeline: process.env.LOSS ? loss : [],
});
