// Entry point of the console of a running cluster.
import { h } from "preact";
import { ApiClient } from "./api/api-client.ts";
import { keptValue } from "./hooks/use-kept-state.ts";
import { LiveChannel } from "./live-channel.ts";
import { Model } from "./model.ts";
import { mount } from "./mount.ts";
import { LivePage } from "./shell/live-page.tsx";

const url = new URL(location.href);

// A restarted command prints the same URL with a new token, and a browser does not reload for a new fragment.
addEventListener("hashchange", () => location.reload());

const api = new ApiClient(url);
// If the call fails, the Requests view retries it and shows the error.
const profile = await api.call("getProfile", {}).catch(() => undefined);
// randomUUID() exists only in a secure context.
const channel = new LiveChannel(api, keptValue("pageId", crypto.getRandomValues(new Uint32Array(4)).join("-")));
mount(h(LivePage, { model: new Model(channel), api, defaultView: profile === null ? "Cluster" : "Requests" }));
