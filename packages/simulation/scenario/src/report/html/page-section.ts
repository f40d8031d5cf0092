// A section of the page with its heading: expanded, or collapsed with a short description.
import { type Markup, markup } from "@kvorum/drawing";
import type { Report } from "../report.ts";

export interface PageSection {
  /** The anchor id. */
  readonly id: string;
  /** The label in the table of contents. */
  readonly word: string;
  readonly title: string;
  /** The body; null if there is nothing to show. */
  readonly render: (report: Report) => Markup | null;
  /** Absent if it cannot be collapsed. */
  readonly fold?: {
    /** Describes the content while it is collapsed. */
    readonly about: string;
    /** Whether it starts expanded for this run. */
    readonly isOpen: (report: Report) => boolean;
  };
}

/** Browsers expand a collapsed element when navigating to an id inside it, so the id goes inside. */
export function sectionMarkup({ id, title, fold }: PageSection, body: Markup, report: Report): Markup {
  return fold === undefined
    ? markup`<section id="${id}">
<h2>${title}</h2>
${body}
</section>`
    : markup`<section class="folded"><details open=${fold.isOpen(report)}>
<summary><h2>${title}</h2> <small>${fold.about}</small></summary>
<div id="${id}">
${body}
</div>
</details></section>`;
}
