// explore() under `deno test`.
import { register } from "./cases.mjs";

register(Deno.test);
