// The tree of commands. Loading all their modules takes longer than most commands do, so a start loads those that it needs.
import { Command } from "commander";
import type { CliContext } from "./frame/cli-context.ts";
import { createHelpCommand, formatOverview } from "./tools/help.ts";
import { VERSION } from "./version.ts";

interface CommandModule {
  /** Of the commands that it creates, in their order. */
  readonly names: readonly string[];
  readonly load: () => Promise<(context: CliContext) => Command | readonly Command[]>;
}

const DESCRIPTION =
  "kvorum is a geo-replicated key-value store with the API of Deno KV. " +
  "It runs all your regions on one machine, with real-world latency between them.";

const GROUPS: Readonly<Record<string, readonly CommandModule[]>> = {
  "Run a cluster:": [
    { names: ["compose"], load: async () => (await import("./cluster/compose.ts")).createComposeCommand },
    { names: ["up"], load: async () => (await import("./cluster/up.ts")).createUpCommand },
    { names: ["down"], load: async () => (await import("./cluster/down.ts")).createDownCommand },
    { names: ["status"], load: async () => (await import("./cluster/status.ts")).createStatusCommand },
    { names: ["links"], load: async () => (await import("./cluster/links.ts")).createLinksCommand },
    {
      names: ["console", "playground"],
      load: async () => (await import("./cluster/console.ts")).createConsoleCommands,
    },
    { names: ["fault"], load: async () => (await import("./cluster/fault.ts")).createFaultCommand },
  ],
  "Measure with scenarios:": [
    { names: ["demo"], load: async () => (await import("./scenarios/demo.ts")).createDemoCommand },
    { names: ["run"], load: async () => (await import("./scenarios/run.ts")).createRunCommand },
    { names: ["sweep"], load: async () => (await import("./scenarios/sweep.ts")).createSweepCommand },
    { names: ["scenario"], load: async () => (await import("./scenarios/scenario.ts")).createScenarioCommand },
    { names: ["report"], load: async () => (await import("./scenarios/report.ts")).createReportCommand },
    { names: ["fidelity"], load: async () => (await import("./scenarios/fidelity.ts")).createFidelityCommand },
  ],
  "Data:": [
    {
      names: ["get", "set", "delete", "list", "sum", "min", "max", "atomic", "watch", "enqueue", "listen", "database"],
      load: async () => (await import("./data/data-commands.ts")).createDataCommands,
    },
    { names: ["queue"], load: async () => (await import("./data/queue.ts")).createQueueCommand },
    { names: ["shell"], load: async () => (await import("./data/shell.ts")).createShellCommand },
    { names: ["export"], load: async () => (await import("./data/export.ts")).createExportCommand },
    { names: ["import"], load: async () => (await import("./data/import.ts")).createImportCommand },
  ],
  "Test your application:": [
    { names: ["dev"], load: async () => (await import("./applications/dev.ts")).createDevCommand },
    { names: ["races"], load: async () => (await import("./applications/races.ts")).createRacesCommand },
    { names: ["audit"], load: async () => (await import("./applications/audit.ts")).createAuditCommand },
    { names: ["adversary"], load: async () => (await import("./applications/adversary.ts")).createAdversaryCommand },
  ],
  "Operations:": [
    { names: ["backup"], load: async () => (await import("./operations/backup.ts")).createBackupCommand },
    { names: ["archive"], load: async () => (await import("./operations/archive.ts")).createArchiveCommand },
    { names: ["restore"], load: async () => (await import("./operations/restore.ts")).createRestoreCommand },
    { names: ["leader"], load: async () => (await import("./operations/leader.ts")).createLeaderCommand },
    { names: ["failover"], load: async () => (await import("./operations/failover.ts")).createFailoverCommand },
    { names: ["datacenter"], load: async () => (await import("./operations/datacenter.ts")).createDatacenterCommand },
    { names: ["branch"], load: async () => (await import("./operations/branch.ts")).createBranchCommand },
    { names: ["cert"], load: async () => (await import("./operations/cert.ts")).createCertCommand },
    { names: ["token"], load: async () => (await import("./operations/token.ts")).createTokenCommand },
    { names: ["doctor"], load: async () => (await import("./operations/doctor.ts")).createDoctorCommand },
  ],
  "Tools:": [
    { names: ["sim"], load: async () => (await import("./tools/sim.ts")).createSimCommand },
    { names: ["bench"], load: async () => (await import("./tools/bench.ts")).createBenchCommand },
  ],
};

/** What these print needs only the names of the commands. */
const OVERVIEW_OPTIONS: readonly string[] = ["--help", "-h", "--version", "-V"];

/** @param argv the commands that these arguments cannot reach have only a name; by default, all are complete */
export async function createProgram(context: CliContext, [first = ""]: readonly string[] = []): Promise<Command> {
  const named = Object.values(GROUPS)
    .flat()
    .find(({ names }) => names.includes(first));
  const needsAll = named === undefined && !OVERVIEW_OPTIONS.includes(first);
  const program = new Command("kvorum").description(DESCRIPTION).version(VERSION);
  for (const [heading, modules] of Object.entries(GROUPS)) {
    program.commandsGroup(heading);
    for (const module of modules) {
      const commands =
        needsAll || module === named ? [(await module.load())(context)].flat() : module.names.map(createPlaceholder);
      for (const command of commands) {
        program.addCommand(command);
      }
    }
  }
  program.addCommand(createHelpCommand(program, context.stdout));
  if (needsAll) {
    (await import("./tools/completion.ts")).addCompletionCommand(program, context.directory);
  } else {
    program.addCommand(createPlaceholder("completion"));
  }
  // Last, because `completion` would inherit this format.
  return program.configureHelp({ formatHelp: () => formatOverview(program, context.stdout) });
}

function createPlaceholder(name: string): Command {
  return new Command(name);
}
