// The options and arguments of Docker Compose, k6, etcdctl and redis-cli, and what kvorum has in their place. None of them is accepted:
// they only select the advice of a usage error. The first match counts.
import { K6_STAGES_ADVICE } from "@kvorum/scenario/k6-habits";
import {
  EXPIRY,
  type Habit,
  IF_ABSENT,
  IF_UNCHANGED,
  IMAGE,
  KEYS,
  LATENCY,
  ONE_DATACENTER,
  RESOURCES,
  RESTART_ON_CHANGE,
  SCALE,
  SCRIPTS,
  START,
} from "./command-habits.ts";

export interface OptionHabit extends Habit {
  /** The advice is for the commands that have this option, or for this command and its subcommands. Absent: for all. */
  readonly where?: string;
}

export const ADDRESS_ADVICE =
  "commands take no address: they find the cluster that was started in this directory, or the one that --cluster names";

export const WATCH_LOOP = "run yours for each change with kvorum watch KEY --json | while read -r change; do …; done";

const RESULT_FILES =
  "every run writes report.html, report.json, report.junit.xml and summary.md to --out DIR, and --json prints the report";

const NO_OUTPUTS = `results are not streamed: a live run prints the URL of a page that follows it, and Prometheus can read each node's /metrics; ${RESULT_FILES}`;

const COMPOSE_OPTIONS: readonly OptionHabit[] = [
  {
    where: "compose",
    typed: ["-f", "--file"],
    advice: "omit it: kvorum writes and finds its own file, and --topology chooses the regions",
  },
  {
    where: "compose",
    typed: ["-p", "--project-name"],
    advice: "set COMPOSE_PROJECT_NAME, in the environment or in .env",
  },
  {
    where: "compose",
    typed: ["--remove-orphans"],
    advice: "omit it: Compose would remove the containers of your own Compose file too",
  },
  { where: "compose up", typed: ["--pull", "--quiet-pull", "--no-build", "--no-cache"], advice: `omit it: ${IMAGE}` },
  {
    where: "compose up",
    typed: ["--force-recreate", "-V", "--renew-anon-volumes"],
    advice: "run kvorum compose down first, with --volumes to delete the data too",
  },
  {
    where: "compose down",
    typed: ["--rmi"],
    advice: "omit it, and then remove the image that docker images kvorum lists",
  },
  {
    where: "up",
    typed: ["--build", "--pull", "--quiet-pull", "--no-build", "--wait"],
    advice: "omit it: up needs no image, and --detach returns once the cluster is ready",
  },
  {
    where: "up",
    typed: ["--remove-orphans"],
    advice: "omit it: kvorum doctor finds orphaned clusters, and says how to remove them",
  },
  {
    where: "up",
    typed: ["--no-recreate"],
    advice: "up always starts a cluster, so write kvorum status || kvorum up --detach",
  },
  {
    where: "up",
    typed: ["--wait-timeout"],
    advice: "omit it: --detach returns once the cluster is ready, and fails by itself if that takes too long",
  },
  { where: "up", typed: ["-w", "--watch"], advice: RESTART_ON_CHANGE },
  { where: "compose up", typed: ["-w", "--watch"], advice: RESTART_ON_CHANGE },
  {
    where: "compose up",
    typed: ["--no-recreate", "--wait-timeout"],
    advice: "omit it: compose up keeps containers that are up to date, and returns once the cluster is ready",
  },
  { where: "up", typed: ["-f", "--file"], advice: "use --topology FILE" },
  {
    where: "up",
    typed: ["--force-recreate"],
    advice: "run kvorum down first: without --data, every cluster starts empty",
  },
  {
    where: "up",
    typed: ["-p", "--port", "--project-name"],
    advice:
      "omit it: a cluster belongs to the directory in which it starts, and keeps its ports in .kvorum/address.json",
  },
  {
    where: "down",
    typed: ["-v", "--volumes"],
    advice:
      "down deletes a local cluster's data unless it was started with --data; for containers, use kvorum compose down --volumes",
  },
  { where: "down", typed: ["--remove-orphans"], advice: "use --all, which stops orphaned clusters too" },
  { where: "down", typed: ["--rmi"], advice: "omit it: a local cluster has no image" },
  { where: "down", typed: ["-t", "--timeout"], advice: "omit it: down kills a node that does not stop in time" },
  {
    where: "compose ps",
    typed: ["-a", "--all"],
    advice: "omit it: stopped containers are listed too; for a local cluster, use kvorum status",
  },
  {
    where: "status",
    typed: ["-q", "--services", "--filter", "--status"],
    advice: "kvorum status --json lists the datacenters, with the name and state of each",
  },
  { where: "status", typed: ["-a", "--all"], advice: "omit it: status lists stopped datacenters too" },
  { typed: ["--scale"], advice: SCALE },
  {
    typed: ["--profile"],
    advice: "omit it: there are no profiles of services, and every datacenter of the --topology starts",
  },
  { typed: ["--no-deps"], advice: START },
  { typed: ["--env-file"], advice: "kvorum inherits the environment: load the file first, as in set -a; . ./.env" },
  {
    typed: ["--abort-on-container-exit", "--exit-code-from"],
    advice: "start the cluster with --detach, run your tests, and then stop it with down",
  },
];

const K6_OPTIONS: readonly OptionHabit[] = [
  { where: "scenario new", typed: ["-f", "--force"], advice: "a file is never overwritten: delete it first" },
  { where: "run", typed: ["-d", "--duration"], advice: "use --set duration=30s" },
  {
    where: "run",
    typed: ["-u", "--vus", "-i", "--iterations", "--rps", "--rate"],
    advice:
      "a scenario's load is a rate for a duration: use --set 'workloads.*.ratePerSecond=100' and --set duration=30s; --set 'workloads.*.clients=10' spreads each rate over ten clients",
  },
  {
    where: "run",
    typed: ["-s", "--stage"],
    advice: `in the scenario, ${K6_STAGES_ADVICE}`,
  },
  {
    where: "run",
    typed: ["-e", "--env"],
    advice: "a script inherits the environment, as in NAME=VALUE kvorum run …, and --set PATH=VALUE replaces a setting",
  },
  {
    where: "run",
    typed: ["-c", "--config"],
    advice: "the settings are in the scenario's own file, and --set PATH=VALUE replaces one",
  },
  {
    where: "run",
    typed: [
      "--web-dashboard-export",
      "--summary-export",
      "--summary-trend-stats",
      "--summary-time-unit",
      "--summary-mode",
    ],
    advice: `${RESULT_FILES}; the HTML and JSON have the percentiles p50, p90, p95, p99 and p99.9`,
  },
  { where: "run", typed: ["-o", "--output"], advice: NO_OUTPUTS },
  {
    where: "run",
    typed: ["--no-thresholds"],
    advice:
      "delete the scenario's expectations, or ignore exit code 1: a failed expectation stops neither the run nor its report",
  },
  {
    where: "run",
    typed: ["-q", "--quiet", "--no-summary"],
    advice: "progress goes to standard error and the summary to standard output: 2>/dev/null or >/dev/null hides one",
  },
  {
    where: "run",
    typed: ["--tag"],
    advice: "runs have no tags: give each its own --out DIR, and use kvorum report compare on two",
  },
  {
    where: "run",
    typed: ["-v", "--verbose", "--http-debug"],
    advice: "--operation-log FILE records the clients' operations, and kvorum report show DIR prints the full report",
  },
  {
    where: "run",
    typed: ["--console-output", "--log-output"],
    advice: "redirect the output, as in kvorum run … >run.log 2>&1",
  },
  {
    where: "run",
    typed: ["-p", "--paused", "-l", "--linger", "--web-dashboard"],
    advice: "start a cluster and its console with kvorum up --open, and run the scenario with --cluster DIR",
  },
  {
    where: "run",
    typed: ["--insecure-skip-tls-verify"],
    advice: "certificates are always verified: name the CA in the JSON cluster file that --cluster names",
  },
  {
    where: "run",
    typed: ["--no-setup", "--no-teardown"],
    advice: "a script inherits the environment: let its setup or teardown return early if a variable is set",
  },
  {
    where: "run",
    typed: ["--log-format"],
    advice:
      "messages are always text; --json prints the report as JSON, and --operation-log FILE has a line of JSON for each event",
  },
  { where: "run", typed: ["--no-usage-report"], advice: "omit it: kvorum sends no usage report" },
  {
    where: "run",
    typed: ["--include-system-env-vars"],
    advice: "omit it: a script inherits the environment, in process.env",
  },
  { where: "run", typed: ["-w", "--throw"], advice: "use --strict, with which an inconclusive check fails too" },
  { where: "run", typed: ["-a", "--address"], advice: "omit it: a live run prints the URL of a page that follows it" },
  { where: "run", typed: ["--dry-run"], advice: "kvorum scenario check validates a scenario without running it" },
  {
    where: "run",
    typed: ["--min-iteration-duration"],
    advice: "operations start on schedule: use --set workloads.0.ratePerSecond=100",
  },
  { where: "run", typed: ["--compatibility-mode"], advice: "omit it: a script in TypeScript runs as it is" },
  { typed: ["--no-color", "--no-ansi"], advice: "set NO_COLOR=1 in the environment" },
];

const ETCDCTL_OPTIONS: readonly OptionHabit[] = [
  { where: "get", typed: ["--prefix", "--limit", "--keys-only"], advice: KEYS },
  { where: "list", typed: ["--prefix", "--pattern"], advice: `the prefix is the argument: kvorum list '["users"]'` },
  {
    where: "list",
    typed: ["--keys-only"],
    advice: "list always prints the values; with --json, a program can pick the keys",
  },
  {
    where: "delete",
    typed: ["--prefix", "--from-key"],
    advice: "there is no delete by prefix: list the keys and delete each, or use kvorum database drop",
  },
  {
    where: "set",
    typed: ["--ignore-value", "--ignore-lease"],
    advice: `set replaces both the value and the expiry: ${EXPIRY}`,
  },
  {
    where: "watch",
    typed: ["--prefix", "--from-key"],
    advice: "watch takes up to ten keys and no prefix: update a marker key with each write",
  },
  {
    where: "watch",
    typed: ["--prev-kv"],
    advice: "omit it: watch prints the current value first, so the previous value is that of the line before",
  },
  {
    where: "--consistency",
    typed: ["--rev"],
    advice: "earlier versions are not kept; kvorum restore --to reads a moment from an archive",
  },
  {
    where: "--database",
    typed: ["--debug"],
    advice:
      "omit it: a read prints the datacenter that served it, each node has a node.log, and kvorum doctor checks the cluster",
  },
  { typed: ["--from-key"], advice: "use kvorum list '[]' --start KEY" },
  { typed: ["--sort-by", "--order"], advice: "kvorum list sorts by key only, and descends with --reverse" },
  {
    typed: ["--count-only"],
    advice: "kvorum database size counts all keys, and kvorum export FILE --prefix KEY those under a prefix",
  },
  {
    typed: ["--prev-kv"],
    advice:
      "a write does not return the previous value: read it with kvorum get, then set or delete the key in kvorum atomic, after check KEY VERSIONSTAMP",
  },
  { where: "--expire-in", typed: ["--ttl", "--ex", "--px", "--expire", "--lease"], advice: EXPIRY },
  {
    where: "--timeout",
    typed: ["--command-timeout", "--dial-timeout", "-t"],
    advice: "use --timeout with a unit, such as 5s",
  },
  {
    where: "--cluster",
    typed: ["--endpoints", "--endpoint", "--host", "--port", "-p", "--url", "-u"],
    advice: ADDRESS_ADVICE,
  },
  {
    where: "--cluster",
    typed: [
      "--user",
      "--password",
      "--pass",
      "-a",
      "--cacert",
      "--cert",
      "--key",
      "--tls",
      "--insecure",
      "--insecure-transport",
      "--insecure-skip-tls-verify",
      "--no-auth-warning",
    ],
    advice:
      "a local cluster needs no credentials; for another, tokens and certificates go in the JSON cluster file that --cluster names",
  },
  {
    where: "--json",
    typed: ["-w", "--write-out", "-o", "--output", "--format", "--raw", "--csv", "--hex", "--print-value-only"],
    advice: "for output that a program reads, put --json after the command",
  },
];

const FROM_FILE =
  'a value is not read from standard input: write "$(cat FILE)" for JSON, or "$(jq -Rs . FILE)" for text';

const REDIS_OPTIONS: readonly OptionHabit[] = [
  { where: "--database", typed: ["-n", "--db"], advice: "put --database NAME after the command" },
  { where: "--region", typed: ["-c"], advice: "omit it: any datacenter routes a request to the leader" },
  { typed: ["-x"], advice: FROM_FILE },
  {
    typed: ["-r", "-i"],
    advice: "repeat the command in a loop of your shell; kvorum watch KEY prints a key at every change",
  },
  { typed: ["--scan", "--pattern"], advice: KEYS },
  { typed: ["--hotkeys"], advice: "accesses are not counted by key; kvorum dev shows an application's calls" },
  { typed: ["--stat"], advice: "use kvorum status --watch" },
  { typed: ["--bigkeys", "--memkeys", "--keystats"], advice: `keys are not ranked by size; ${RESOURCES}` },
  { typed: ["--latency", "--latency-history", "--latency-dist"], advice: LATENCY },
  { typed: ["--pipe"], advice: "pipe commands into kvorum shell, or the records of an export into kvorum import" },
  { typed: ["--rdb"], advice: "use kvorum backup FILE" },
  { typed: ["--eval"], advice: SCRIPTS },
];

export const OPTION_HABITS: readonly OptionHabit[] = [
  ...COMPOSE_OPTIONS,
  ...K6_OPTIONS,
  ...ETCDCTL_OPTIONS,
  ...REDIS_OPTIONS,
];

/** Words after a command's last argument. */
export const ARGUMENT_HABITS: readonly OptionHabit[] = [
  { where: "set", typed: ["nx"], advice: `${IF_ABSENT}, with --expire-in 60s if it should expire` },
  { where: "set", typed: ["ex", "px", "exat", "pxat"], advice: EXPIRY },
  { where: "set", typed: ["xx", "get"], advice: IF_UNCHANGED },
  { where: "set", typed: ["keepttl"], advice: `an expiry is not kept: ${EXPIRY}` },
];

/** By command, for any other words after its last argument. */
export const EXCESS_ADVICE: Readonly<Record<string, string>> = {
  get: "get reads one key; for a range, use kvorum list --start KEY --end KEY",
  set: "quote a key or value that has spaces; for several keys, use kvorum atomic set KEY VALUE set KEY VALUE",
  delete:
    "no command deletes a range, so name each key: kvorum atomic delete KEY delete KEY; kvorum list --start KEY --end KEY shows those of a range",
  up: `${START}, with every datacenter of its --topology`,
  down: ONE_DATACENTER,
  status: "status lists every datacenter, so omit the name",
  "compose up": "it starts every datacenter; --topology chooses the regions",
  "compose ps": "it lists every container, so omit the name",
  "compose down": "it stops every datacenter; kvorum fault kill DATACENTER --cluster compose stops one",
};

/** By the name of a missing argument. */
export const MISSING_ADVICE: Readonly<Record<string, string>> = {
  value: FROM_FILE,
  scenario: "name a file, such as lag.ts, or one of kvorum scenario list",
  keys: `watch prints the changes of keys; ${RESTART_ON_CHANGE}`,
};

/** What `run` accepts although it means something else in k6, where `--out json=FILE` names a format and K6_VUS is `--vus`. */
export function findK6Notes(out: string, variables: readonly string[]): readonly string[] {
  const hasFormat = /^(?:(?:json|csv|influxdb|statsd)=|experimental-prometheus|web-dashboard$)/.test(out);
  const ignored = K6_OPTIONS.flatMap(({ typed, advice }) => {
    const names = typed.map((flag) => flag.replace("--", "K6_").replaceAll("-", "_").toUpperCase());
    return variables.filter((name) => names.includes(name)).map((name) => `${name} is ignored; ${advice}`);
  });
  return hasFormat ? [`--out takes no format, so ${out} will be a directory; ${NO_OUTPUTS}`, ...ignored] : ignored;
}
