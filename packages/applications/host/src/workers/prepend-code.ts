/**
 * Runs `first` before the code of an `eval` worker, into which no runtime preloads anything. It adds no line, and repeats a "use strict"
 * that it displaces from the start. Workers get this function as text, so it can use nothing else of this module.
 */
export function prependCode({ code, first }: Readonly<Record<"code" | "first", string>>): string {
  // "use strict" after only white space, comments and other directives.
  const strictPrologue =
    /^(?:\s|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/|(?:"[^"\n]*"|'[^'\n]*')(?:\s*;)?)*?(["'])use strict\1/;
  const hashbang = /^#!.*\r?\n/.exec(code)?.[0] ?? "";
  const body = code.slice(hashbang.length);
  return `${hashbang}${strictPrologue.test(body) ? '"use strict";' : ""}(0, eval)(${JSON.stringify(first)});${body}`;
}
