// A page whose updates come from a test or the browser's developer tools: `stage.channel.tell(…)`.

import { h } from "preact";
import { Model } from "../model.ts";
import { mount } from "../mount.ts";
import { Page } from "../shell/page.tsx";
import { StagedChannel } from "./staged-channel.ts";
import { flowsOfWrite, SCENE, WORLD } from "./staged-updates.ts";

const channel = new StagedChannel();
channel.tell(WORLD, { kind: "scene", scene: SCENE });
mount(h(Page, { model: new Model(channel) }));
Object.assign(globalThis, { stage: { channel, scene: SCENE, flowsOfWrite } });
