// A store in a directory, from plain JavaScript.
import { KvorumError, openKv } from "kvorum";

const kv = await openKv("./data");
await kv.set(["user", 1], { name: "Ada" });
const { value } = await kv.get(["user", 1]);
const found = await openKv("./embedded.mjs").catch((error) => error);
console.log(value.name, found instanceof KvorumError, found.code);
kv.close();
