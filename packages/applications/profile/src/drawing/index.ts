export { FindingList } from "./finding-list.ts";
export { RequestLine } from "./labels.ts";
export { RouteTable } from "./route-table.ts";
export { Waterfall } from "./waterfall.ts";
