// A titled card whose content scrolls, and the error message that may head it.
import type { ComponentChildren } from "preact";

interface PaneProps {
  /** The accessible name, and the default title. */
  readonly name: string;
  readonly title?: string | undefined;
  /** Shown beside the title. */
  readonly header?: ComponentChildren;
  readonly error?: string | undefined;
  readonly children: ComponentChildren;
}

export function Pane({ name, title = name, header, error, children }: PaneProps) {
  return (
    <section class="pane" aria-label={name}>
      <header>
        <h2 title={title}>{title}</h2>
        {header}
      </header>
      <Alert message={error} />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <div class="pane-body" tabIndex={0}>
        {children}
      </div>
    </section>
  );
}

export function Alert({ message }: { readonly message: string | undefined }) {
  return message === undefined ? null : (
    <p class="alert" role="alert">
      {message}
    </p>
  );
}
