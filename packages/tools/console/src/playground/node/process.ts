// node:process for a browser.

/** Reports include the Node version, which is empty in a browser. */
export const versions = { node: "" };
