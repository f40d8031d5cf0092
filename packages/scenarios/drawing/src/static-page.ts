// A page about an application as one HTML file. It runs no script and loads nothing.
import { Fragment, h } from "preact";
import { renderToString } from "preact-render-to-string";
import { type Markup, markup } from "./markup.ts";
import { DRAWING_STYLE, PROFILE_STYLE, STATIC_PAGE_POLICY } from "./style/style.ts";

export function renderStaticPage(title: string, content: Markup): string {
  const style = h(Fragment, null, h("style", { dangerouslySetInnerHTML: { __html: DRAWING_STYLE + PROFILE_STYLE } }));
  return `<!doctype html>${renderToString(markup`<html lang="en">
<head>
<meta charset="utf-8"/>
<meta http-equiv="Content-Security-Policy" content=${STATIC_PAGE_POLICY}/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<title>${title}</title>
${style}
</head>
<body><main class="profile-page">${content}</main></body>
</html>`)}\n`;
}
