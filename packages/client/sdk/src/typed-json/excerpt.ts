// Truncates long text for a message.

const EXCERPT_CHARACTERS = 80;

export function excerpt(text: string): string {
  return text.length > EXCERPT_CHARACTERS ? `${text.slice(0, EXCERPT_CHARACTERS)}…` : text;
}
