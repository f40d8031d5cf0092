// Opens a file in the local browser, using the platform's opener.
import { spawn } from "node:child_process";
import { once } from "node:events";

export interface Opener {
  readonly program: string;
  readonly arguments: readonly string[];
}

export interface OpenerEnvironment {
  readonly platform: NodeJS.Platform;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Null if there is no display. */
export function openerFor(file: string, { platform, environment }: OpenerEnvironment): Opener | null {
  switch (platform) {
    case "darwin":
      return { program: "open", arguments: [file] };
    case "win32":
      return { program: "explorer.exe", arguments: [file] };
    default:
      return (environment.DISPLAY ?? "") !== "" || (environment.WAYLAND_DISPLAY ?? "") !== ""
        ? { program: "xdg-open", arguments: [file] }
        : null;
  }
}

/** Returns whether the program started. It is not monitored, and outlives this process. */
export async function startOpener(opener: Opener): Promise<boolean> {
  const child = spawn(opener.program, opener.arguments, { stdio: "ignore", detached: true });
  try {
    await once(child, "spawn");
    child.unref();
    return true;
  } catch {
    // No such program: the caller prints the path instead.
    return false;
  }
}
