// Renders a page into the document.
import { type ComponentChild, render } from "preact";

export function mount(page: ComponentChild): void {
  const root = document.getElementById("page");
  if (root !== null) {
    render(page, root);
  }
}
