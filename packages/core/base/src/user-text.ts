// Keeps a user's text from acting as a command, in a terminal or in a shell.

// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it finds
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g;

/** Shows control characters other than tabs and line breaks as JSON does, so the result is also valid inside a JSON string. */
export function escapeControls(text: string): string {
  return text.replace(CONTROLS, (control, at: number) =>
    control === "\r" && text[at + 1] === "\n" ? control : `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** One word of a printed command, quoted for a POSIX shell where it has to be. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
