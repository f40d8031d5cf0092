// Spares a live cluster most of the link check's traffic. A round trip crosses both directed links of a pair, so one end measures
// for both, and a link that is wrong in one direction is off in both rows.
import type { ClusterNode } from "@kvorum/cluster";
import { isLinkAsConfigured } from "@kvorum/report";
import type { Topology } from "@kvorum/wan";

/** Round trips measured per link in a live run's first attempts. Pings are sequential, so fifteen on a long link take seconds. */
const LINK_FIRST_SAMPLES = [3, 5] as const;

import { linkRowOf } from "./measure-links.ts";

type Measurer = Pick<ClusterNode, "datacenter" | "measureLinks">;

/** Each measures its links to the later nodes: first with few samples, and from then on only those that were off. */
export function pairMeasurers(nodes: readonly Measurer[], topology: Topology): readonly Measurer[] {
  return nodes.map((node, position) => {
    let to = nodes.slice(position + 1).map(({ datacenter }): string => datacenter);
    let attempt = 0;
    return {
      datacenter: node.datacenter,
      async measureLinks({ samples, timeoutMs }) {
        const request = { samples: Math.min(samples, LINK_FIRST_SAMPLES[attempt++] ?? samples), timeoutMs, to };
        const links = to.length === 0 ? [] : (await node.measureLinks(request)).filter((it) => to.includes(it.to));
        to = links.filter((link) => !isLinkAsConfigured(linkRowOf(link, topology))).map((link) => link.to);
        return links.flatMap((link) => [link, { ...link, from: link.to, to: link.from }]);
      },
    };
  });
}
