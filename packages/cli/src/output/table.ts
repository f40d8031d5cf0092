// A command's table, with faint titles.
import { type Column, layOutTable } from "@kvorum/report/table";
import type { Paint } from "./paint.ts";

/** With a newline at the end. */
export function formatTable(columns: readonly Column[], rows: readonly (readonly string[])[], paint: Paint): string {
  const painted = columns.map(({ title, align }) => ({ title: paint.faint(title), align }));
  return `${layOutTable(painted, rows)}\n`;
}
