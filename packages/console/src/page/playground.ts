// The playground: a cluster in a worker of this browser. It starts while the page is still on its way.

import { h } from "preact";
import { openPlayground } from "../playground/playground-channel.ts";
import { Model } from "./model.ts";
import { Page } from "./shell/page.tsx";

const channel = openPlayground();
const { mount } = await import("./mount.ts");
mount(h(Page, { model: new Model(channel) }));
