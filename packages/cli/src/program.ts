// The tree of commands.
import type { Command } from "commander";
import { createAdversaryCommand } from "./applications/adversary.ts";
import { createAuditCommand } from "./applications/audit.ts";
import { createDevCommand } from "./applications/dev.ts";
import { createRacesCommand } from "./applications/races.ts";
import { createComposeCommand } from "./cluster/compose.ts";
import { createConsoleCommands } from "./cluster/console.ts";
import { createDownCommand } from "./cluster/down.ts";
import { createFaultCommand } from "./cluster/fault.ts";
import { createLinksCommand } from "./cluster/links.ts";
import { createStatusCommand } from "./cluster/status.ts";
import { createUpCommand } from "./cluster/up.ts";
import { createDataCommands } from "./data/data-commands.ts";
import { createExportCommand } from "./data/export.ts";
import { createImportCommand } from "./data/import.ts";
import { createQueueCommand } from "./data/queue.ts";
import { createShellCommand } from "./data/shell.ts";
import type { CliContext } from "./frame/cli-context.ts";
import { CliCommand } from "./input/options.ts";
import { createArchiveCommand } from "./operations/archive.ts";
import { createBackupCommand } from "./operations/backup.ts";
import { createBranchCommand } from "./operations/branch.ts";
import { createCertCommand } from "./operations/cert.ts";
import { createDatacenterCommand } from "./operations/datacenter.ts";
import { createDoctorCommand } from "./operations/doctor.ts";
import { createFailoverCommand } from "./operations/failover.ts";
import { createLeaderCommand } from "./operations/leader.ts";
import { createRestoreCommand } from "./operations/restore.ts";
import { createTokenCommand } from "./operations/token.ts";
import { createDemoCommand } from "./scenarios/demo.ts";
import { createFidelityCommand } from "./scenarios/fidelity.ts";
import { createReportCommand } from "./scenarios/report.ts";
import { createRunCommand } from "./scenarios/run.ts";
import { createScenarioCommand } from "./scenarios/scenario.ts";
import { createSweepCommand } from "./scenarios/sweep.ts";
import { createBenchCommand } from "./tools/bench.ts";
import { addCompletionCommand } from "./tools/completion.ts";
import { createHelpCommand, formatOverview } from "./tools/help.ts";
import { createSimCommand } from "./tools/sim.ts";
import { VERSION } from "./version.ts";

const DESCRIPTION =
  "kvorum is a geo-replicated key-value store with the API of Deno KV. " +
  "It runs all your regions on one machine, with real-world latency between them.";

export function createProgram(context: CliContext): Command {
  const program = new CliCommand("kvorum").description(DESCRIPTION).version(VERSION);
  const groups = {
    "Run a cluster:": [
      createComposeCommand(context),
      createUpCommand(context),
      createDownCommand(context),
      createStatusCommand(context),
      createLinksCommand(context),
      ...createConsoleCommands(context),
      createFaultCommand(context),
    ],
    "Measure with scenarios:": [
      createDemoCommand(context),
      createRunCommand(context),
      createSweepCommand(context),
      createScenarioCommand(context),
      createReportCommand(context),
      createFidelityCommand(context),
    ],
    "Data:": [
      ...createDataCommands(context),
      createQueueCommand(context),
      createShellCommand(context),
      createExportCommand(context),
      createImportCommand(context),
    ],
    "Test your application:": [
      createDevCommand(context),
      createRacesCommand(context),
      createAuditCommand(context),
      createAdversaryCommand(context),
    ],
    "Operations:": [
      createBackupCommand(context),
      createArchiveCommand(context),
      createRestoreCommand(context),
      createLeaderCommand(context),
      createFailoverCommand(context),
      createDatacenterCommand(context),
      createBranchCommand(context),
      createCertCommand(context),
      createTokenCommand(context),
      createDoctorCommand(context),
    ],
    "Tools:": [createSimCommand(context), createBenchCommand(context), createHelpCommand(program, context.stdout)],
  };
  for (const [heading, commands] of Object.entries(groups)) {
    program.commandsGroup(heading);
    for (const command of commands) {
      program.addCommand(command);
    }
  }
  addCompletionCommand(program, context.directory);
  // Last, because `completion` would inherit this format.
  return program.configureHelp({ formatHelp: () => formatOverview(program, context.stdout) });
}
