// node:process for a browser.

/** A report says which Node it was made with: here it was none. */
export const versions = { node: "" };
