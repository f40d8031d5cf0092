#!/usr/bin/env node
// The `kvorum` command of the root package. A clone runs its sources, so that `npx kvorum` never runs a stale build.
import { existsSync } from "node:fs";

const sources = new URL("../../cli/bin/kvorum.mjs", import.meta.url);
await import(existsSync(sources) ? sources.href : new URL("../dist/kvorum.js", import.meta.url).href);
