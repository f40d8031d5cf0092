// Entry point of the playground. The worker starts its cluster while the page still loads.

import { h } from "preact";
import { openPlayground } from "../playground/playground-channel.ts";
import { Model } from "./model.ts";
import { Page } from "./shell/page.tsx";

const channel = openPlayground();
const { mount } = await import("./mount.ts");
mount(h(Page, { model: new Model(channel) }));
