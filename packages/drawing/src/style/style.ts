// The look of everything that kvorum draws, as text: a report has it in itself. Who has a bundler imports style.css.
import style from "./style.json" with { type: "json" };

export const DRAWING_STYLE: string = style.text;
export const PROFILE_STYLE: string = style.profile;

/** The Content-Security-Policy of a self-contained page: inline styles and nothing else. */
export const STATIC_PAGE_POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";
