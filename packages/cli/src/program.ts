// The tree of commands.
import type { Command } from "commander";
import { createAdversaryCommand } from "./commands/adversary.ts";
import { createArchiveCommand } from "./commands/archive.ts";
import { createAuditCommand } from "./commands/audit.ts";
import { createBackupCommand } from "./commands/backup.ts";
import { createBenchCommand } from "./commands/bench.ts";
import { createBranchCommand } from "./commands/branch.ts";
import { createCertCommand } from "./commands/cert.ts";
import { addCompletionCommand } from "./commands/completion.ts";
import { createComposeCommand } from "./commands/compose.ts";
import { createConsoleCommands } from "./commands/console.ts";
import { createDataCommands } from "./commands/data-commands.ts";
import { createDatacenterCommand } from "./commands/datacenter.ts";
import { createDemoCommand } from "./commands/demo.ts";
import { createDevCommand } from "./commands/dev.ts";
import { createDoctorCommand } from "./commands/doctor.ts";
import { createDownCommand } from "./commands/down.ts";
import { createExportCommand } from "./commands/export.ts";
import { createFailoverCommand } from "./commands/failover.ts";
import { createFaultCommand } from "./commands/fault.ts";
import { createFidelityCommand } from "./commands/fidelity.ts";
import { createImportCommand } from "./commands/import.ts";
import { createQueueCommand } from "./commands/inspect-queue.ts";
import { createLeaderCommand } from "./commands/leader.ts";
import { createLinksCommand } from "./commands/links.ts";
import { createRacesCommand } from "./commands/races.ts";
import { createReportCommand } from "./commands/report.ts";
import { createRestoreCommand } from "./commands/restore.ts";
import { createRunCommand } from "./commands/run.ts";
import { createScenarioCommand } from "./commands/scenario.ts";
import { createShellCommand } from "./commands/shell.ts";
import { createSimCommand } from "./commands/sim.ts";
import { createStatusCommand } from "./commands/status.ts";
import { createSweepCommand } from "./commands/sweep.ts";
import { createTokenCommand } from "./commands/token.ts";
import { createUpCommand } from "./commands/up.ts";
import type { CliContext } from "./frame/cli-context.ts";
import { CliCommand } from "./input/options.ts";
import { VERSION } from "./version.ts";

const DESCRIPTION =
  "A geo-replicated key-value store with the consistency model of Deno KV, and a simulator of one: " +
  "run a multi-region cluster on this machine, with real-world latency between its datacenters.";

/** Each example has an excerpt of its output, which is indented so that it cannot be read as a command. */
const USES = `Compose up a multi-region cluster, with the primary region first:
  $ kvorum compose --topology us-east-1,eu-west-1,ap-south-1,sa-east-1 > compose.kvorum.yaml
  $ COMPOSE_IGNORE_ORPHANS=1 docker compose -f compose.kvorum.yaml up -d --build --wait
  $ kvorum status --cluster compose
    leader us-east-1-a · term 3 · epoch 0 · primary region us-east-1 · 9 of 9 datacenters up

Measure replication lag with a script:
  $ kvorum scenario new lag.ts --topology us-east-1,eu-west-1,ap-south-1,sa-east-1
  $ kvorum run lag.ts --on sim
    Replication lag is 101 ms in Mumbai, 59.1 ms in São Paulo and 43.9 ms in Ireland.

Choose the consistency of each read, with openKv from "kvorum":
  > const kv = await openKv("127.0.0.1:7430", { region: "ap-south-1" })
  > (await kv.get(["user", 1], { consistency: "eventual" })).provenance.datacenter
    'ap-south-1-a'

Then run your own application in every region with kvorum dev, and find its races with kvorum races.
`;

export function createProgram(context: CliContext): Command {
  const program = new CliCommand("kvorum")
    .description(DESCRIPTION)
    .version(VERSION)
    .addHelpText("before", USES)
    .examples(
      "kvorum demo",
      "kvorum dev -- deno run -A main.ts",
      "kvorum up --detach",
      `kvorum set '["user",1]' '{"name":"Ada"}'`,
      `kvorum get '["user",1]' --region asia-southeast1 --consistency eventual`,
      "kvorum down",
    );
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
    "Tools:": [createSimCommand(context), createBenchCommand(context)],
  };
  for (const [heading, commands] of Object.entries(groups)) {
    program.commandsGroup(heading);
    for (const command of commands) {
      program.addCommand(command);
    }
  }
  program.helpCommand("help [command]", "show the help of a command");
  addCompletionCommand(program, context.directory);
  return program;
}
