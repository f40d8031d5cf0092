// State that survives a reload. It is kept in the tab's history entry, because the URL's fragment is taken by the token.
import { useState } from "preact/hooks";

/** The value of that name, which is `initial` in a new tab. */
export function keptValue<T>(name: string, initial: T): T {
  return keep(name, history.state?.[name] ?? initial);
}

export function useKeptState<T>(name: string, initial: T): readonly [T, (value: T) => void] {
  const [value, setValue] = useState(() => keptValue(name, initial));
  return [value, (next) => setValue(keep(name, next))];
}

function keep<T>(name: string, value: T): T {
  history.replaceState({ ...history.state, [name]: value }, "");
  return value;
}
