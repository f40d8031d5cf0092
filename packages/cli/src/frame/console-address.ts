// Shows and opens the URL of a page that a command serves.
import type { CliContext } from "./cli-context.ts";
import { openerFor, startOpener } from "./open-page.ts";

/** Whether other commands also serve the console. Off in the image: a container's loopback interface is unreachable. */
export function isPageWanted(): boolean {
  return process.env.KVORUM_CONSOLE !== "off";
}

/** Opens the URL in the local browser. @returns whether it was opened */
export async function openAddress(url: string): Promise<boolean> {
  const opener = openerFor(url, { platform: process.platform, environment: process.env });
  return opener !== null && (await startOpener(opener));
}

/** Prints the console server's messages to the user. */
export function pageMessages({ stderr, errorPaint }: CliContext): (message: string) => void {
  return (message) => stderr.write(`${errorPaint.faint(message)}\n`);
}
