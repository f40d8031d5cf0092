// explore() under vitest.
import { test } from "vitest";
import { register } from "./cases.mjs";

register((name, body) => test(name, body, 60_000));
