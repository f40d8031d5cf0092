// The overview that `kvorum --help` prints, and the `help` command.
import { Command, Help } from "commander";
import { commandsNamed } from "../frame/usage-advice.ts";
import type { TextSink } from "../output/sink.ts";

/** The commands and their output are lines of README.md, whose samples the manual's test runs. */
const USES = `Compose up a multi-region cluster, with the primary region first:
  $ kvorum compose up --topology us-east-1,eu-west-1,ap-south-1,sa-east-1
Measure replication lag with a script:
  $ kvorum scenario new lag.ts --topology us-east-1,eu-west-1,ap-south-1,sa-east-1
  $ kvorum run lag.ts --on sim
    Replication lag is 101 ms in Mumbai, 59.1 ms in São Paulo and 37.2 ms in Ireland.
Choose the consistency of each read, with openKv from "kvorum":
  > const kv = await openKv("127.0.0.1:7430", { region: "ap-south-1" })
  > await kv.get(["user", 1], { consistency: "eventual" })
`;

/** The commands that a new user needs first. */
const COMMON_SUMMARIES: Readonly<Record<string, string>> = {
  compose: "start, stop or print a Docker Compose cluster",
  up: "start a cluster of local processes",
  down: "stop a cluster",
  status: "show each datacenter's role and replication lag",
  console: "serve the web console of a running cluster",
  fault: "inject and heal network, lag, process and disk faults",
  demo: "measure replication lag on a new cluster",
  run: "run a scenario or script, and write a report",
  sweep: "run a scenario over a range of settings",
  scenario: "list, describe, validate and create scenarios",
  get: "read a key",
  set: "write a key",
  list: "read a range of keys",
  dev: "run and profile your application in every region",
  races: "find races between your application's requests",
  backup: "save a consistent snapshot",
  failover: "move the primary region",
  doctor: "check this machine and its clusters",
  help: "show the options and examples of a command",
};

const SUMMARIES: Readonly<Record<string, string>> = {
  ...COMMON_SUMMARIES,
  links: "measure the round-trip time of every link",
  playground: "simulate a cluster in the browser",
  report: "open, print and compare reports",
  fidelity: "compare simulated results with real processes",
  delete: "delete a key",
  sum: "add to a number",
  min: "keep the smaller of two KvU64 values",
  max: "keep the larger of two KvU64 values",
  atomic: "commit checks and mutations atomically",
  watch: "print the values of keys as they change",
  enqueue: "add a message to a queue",
  listen: "print and acknowledge a queue's messages",
  database: "list, measure and drop databases",
  queue: "show a queue's pending messages",
  shell: "run data commands interactively",
  export: "write every record as a line of JSON",
  import: "load an export or a Deno KV file",
  audit: "find your application's stale reads",
  adversary: "make eventual reads stale on purpose",
  archive: "back up continuously, for point-in-time restore",
  restore: "create a cluster from a backup or an archive",
  leader: "show the leader, or transfer leadership",
  datacenter: "add or remove a datacenter",
  branch: "recover writes after a forced failover",
  cert: "create a development CA, certificates and a root token",
  token: "manage access tokens",
  sim: "test kvorum itself by deterministic simulation",
  bench: "benchmark throughput, latency and CPU time",
  completion: "print a shell completion script",
};

const COLUMNS = 80;
const NAME_COLUMNS = 17;

export function createHelpCommand(program: Command, stdout: TextSink): Command {
  return new Command("help")
    .description("show the help of a command")
    .argument("[command...]")
    .option("--all", "list every command with its arguments and full description")
    .allowUnknownOption()
    .action((argv: readonly string[], { all }: { readonly all?: true }) => {
      const command = commandsNamed({ program, argv }).at(-1) ?? program;
      if (command === program && /^\w/.test(argv[0] ?? "")) {
        program.error(`unknown command '${argv[0]}'`);
      } else if (command === program && all) {
        const help = new Help();
        help.prepareContext({ helpWidth: stdout.columns });
        stdout.write(help.formatHelp(program, help));
      } else {
        command.outputHelp();
      }
    });
}

/**
 * A terminal gets one screen, on which the less common commands are only named. A pipe gets one command per line, as
 * from `ls`, because programs read the list of commands from it.
 */
export function formatOverview(program: Command, { isTty }: TextSink): string {
  const help = new Help();
  const commands = help.visibleCommands(program);
  const lines = [help.boxWrap(program.description(), COLUMNS), USES, `Usage: ${help.commandUsage(program)}`];
  lines.push(...help.visibleOptions(program).map(({ flags, description }) => formatRow(flags, description)), "");
  for (const heading of new Set(commands.map((command) => command.helpGroup()))) {
    const group = commands.filter((command) => command.helpGroup() === heading);
    const described = group.filter((command) => !isTty || command.name() in COMMON_SUMMARIES);
    const named = group.filter((command) => !described.includes(command)).map((command) => command.name());
    lines.push(heading);
    for (const command of described) {
      lines.push(formatRow(command.name(), SUMMARIES[command.name()] ?? command.description()));
    }
    if (named.length > 0) {
      const wrapped = help.boxWrap(`(also ${named.join(", ")})`, COLUMNS - 2);
      lines.push(...wrapped.split("\n").map((line) => `  ${line}`));
    }
  }
  return `${lines.join("\n")}\n\nkvorum help --all lists every command with its description.\n`;
}

function formatRow(name: string, description: string): string {
  return `  ${name}`.padEnd(NAME_COLUMNS) + description;
}
