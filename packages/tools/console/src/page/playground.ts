// Entry point of the playground. The worker starts its cluster while the page still loads.

import { h } from "preact";
import { openPlayground } from "../playground/playground-channel.ts";
import { Model } from "./model.ts";
import { keepAddress } from "./session/address.ts";
import { Page } from "./shell/page.tsx";

const channel = openPlayground();
const { mount } = await import("./mount.ts");
const model = new Model(channel);
keepAddress(model);
mount(h(Page, { model }));
