// The filter of the request list.
import type { RequestOverview } from "../../protocol/api.ts";

export interface RequestFilter {
  /** Every word must occur in the name, route, region, status or a finding's source lines. Ignores case. */
  readonly text: string;
  /** Exactly this route; null: any. */
  readonly route: string | null;
}

export function filterRequests(requests: readonly RequestOverview[], filter: RequestFilter): RequestOverview[] {
  const words = filter.text.toLowerCase().split(/\s+/);
  return requests.filter(({ name, route, region, status, failed, findings }) => {
    const fields = [name, route, region, status, failed ? "error" : "", ...findings.flatMap(({ frames }) => frames)];
    const text = fields.join(" ").toLowerCase();
    return (filter.route === null || filter.route === route) && words.every((word) => text.includes(word));
  });
}
