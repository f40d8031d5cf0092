// kvorum console: a web UI to inspect a running cluster and inject faults. kvorum playground: the same for an
// in-browser cluster.
import { once } from "node:events";
import { mustFindCluster } from "@kvorum/launchers";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { openAddress, pageMessages } from "../frame/console-address.ts";
import { type OutputOptions, runInterruptible, writeReport } from "../frame/run-command.ts";
import { CliCommand, integerBetween } from "../input/options.ts";
import { PORT_MAX } from "../limits.ts";
import { announceCluster } from "./compose/announce-cluster.ts";
import { isInContainer, showCluster } from "./show-cluster.ts";

interface PageOptions extends OutputOptions {
  readonly open?: boolean;
  readonly port?: number;
}

interface ConsoleOptions extends PageOptions {
  readonly cluster?: string;
}

export function createConsoleCommands(context: CliContext): readonly Command[] {
  return [
    new CliCommand("console")
      .description("serve the web console for a running cluster until Ctrl-C")
      .sharedOptions("cluster")
      .addOption(openOption())
      .addOption(portOption())
      .sharedOptions("json")
      .examples("kvorum console --open", "kvorum console --cluster compose")
      .action((options: ConsoleOptions) => runConsole(context, options)),
    new CliCommand("playground")
      .description("serve a simulated cluster that runs in the browser and can be rewound")
      .addOption(openOption())
      .addOption(portOption())
      .sharedOptions("json")
      .examples("kvorum playground --open")
      .action((options: PageOptions) => runPlayground(context, options)),
  ];
}

export function openOption(): Option {
  return new Option("--open", "open the console in the browser");
}

function portOption(): Option {
  return new Option("--port <number>", "HTTP port (default: 7700, or any free port)").argParser(
    integerBetween(1, PORT_MAX),
  );
}

async function runConsole(context: CliContext, options: ConsoleOptions): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    const record = mustFindCluster(context.directory, options.cluster);
    await using shown = await showCluster(context, record, options.port ?? null);
    if (isInContainer(record)) {
      // A stop before the cluster is ready is no error.
      await announceCluster(context, record, { url: shown.url, signal }).catch((error: unknown) => {
        if (!signal.aborted) {
          throw error;
        }
      });
      await untilAborted(signal);
    } else {
      await serveUntilInterrupted(context, { ...options, url: shown.url, signal });
    }
    return null;
  });
}

async function runPlayground(context: CliContext, options: PageOptions): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    const { servePlayground } = await import("@kvorum/console/server");
    await using shown = await servePlayground({ port: options.port ?? null, onMessage: pageMessages(context) });
    await serveUntilInterrupted(context, { ...options, url: shown.url, signal });
    return null;
  });
}

/** Prints the page's URL and serves it until the command is interrupted. */
async function serveUntilInterrupted(
  context: CliContext,
  options: PageOptions & { readonly url: string; readonly signal: AbortSignal },
): Promise<void> {
  const { url, signal, open = false } = options;
  const opened = open && (await openAddress(url));
  writeReport(context, options, { document: { url, opened }, text: `${url}\n` });
  context.stderr.write(context.errorPaint.faint("Ctrl-C stops the server.\n"));
  await untilAborted(signal);
}

async function untilAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) {
    await once(signal, "abort");
  }
}
