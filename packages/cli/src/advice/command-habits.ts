// The commands of Docker Compose, k6, etcdctl and redis-cli, and what kvorum has in their place. None of them is accepted: they only
// select the advice of a usage error. Spelling alone would suggest an unrelated command: `status` for `start`, `dev` for `del`.

/** By kvorum's command, the names that mean the same. A command that is only similar belongs in COMMAND_HABITS, with the difference. */
export const COMMAND_SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  up: ["serve"],
  down: ["exit", "quit", "shutdown"],
  status: ["ps"],
  doctor: ["health", "ping", "alarm"],
  delete: ["del", "remove", "unlink"],
  get: ["exists", "type", "strlen", "json.get"],
  set: ["json.set"],
  export: ["dump"],
  backup: ["save", "bgsave", "bgrewriteaof"],
  failover: ["promote", "switchover"],
  shell: ["cli", "repl"],
  bench: ["benchmark"],
  "leader --to DATACENTER": ["move-leader"],
  "fault partition REGION": ["partition"],
  "fault heal": ["heal"],
  "fault kill DATACENTER": ["kill"],
  "fault pause DATACENTER": ["pause"],
  "fault resume DATACENTER": ["unpause", "resume"],
  "database size": ["dbsize", "count"],
  "scenario new": ["new", "init"],
  "scenario describe": ["inspect", "describe"],
  "scenario check": ["validate"],
  "--version": ["version"],
};

export interface Habit {
  /** In lower case, except for options. */
  readonly typed: readonly string[];
  readonly advice: string;
}

export const EXPIRY =
  "write the key with kvorum set KEY VALUE --expire-in 60s; a later set without it removes the expiry";
export const IF_ABSENT = "to write a key only if it is absent, use kvorum atomic check KEY null set KEY VALUE";
export const IF_UNCHANGED =
  "kvorum get prints the value and its versionstamp; then kvorum atomic check KEY VERSIONSTAMP set KEY VALUE replaces only that version";
export const ONE_DATACENTER =
  "kvorum fault kill DATACENTER stops one datacenter, and kvorum down the whole cluster, whose data it deletes unless you started it with --data DIR or pass --keep";
export const START =
  "kvorum fault restart DATACENTER starts a stopped datacenter, kvorum up --data DIR --topology REGIONS a stopped cluster, and kvorum up a new one";
export const KEYS = `kvorum list prints the keys and their values, up to its --limit, and kvorum list '["users"]' those under a prefix; it takes no pattern`;
export const RESOURCES =
  "kvorum status --json has each datacenter's pid, for top or ps; for containers, use docker stats. kvorum database list shows the size of the data";
export const SCALE =
  "kvorum datacenter add adds one to a running cluster, and a file for --topology lists those of a new one";
export const RESTART_ON_CHANGE =
  "to restart an application when its files change, use kvorum dev -- node --watch app.js";
export const LATENCY = "kvorum links measures the round trips between regions, and kvorum bench the operations";
export const SCRIPTS: string = `nodes run no scripts: ${IF_UNCHANGED}`;
export const IMAGE = "kvorum compose up builds the image from the installed package, so there is none to pull";

const COMPOSE_COMMANDS: readonly Habit[] = [
  { typed: ["start"], advice: START },
  { typed: ["stop"], advice: ONE_DATACENTER },
  {
    typed: ["restart"],
    advice:
      "kvorum fault restart DATACENTER restarts one with its data, and kvorum fault restart REGION a whole region",
  },
  { typed: ["create"], advice: "kvorum up creates and starts a cluster, and kvorum scenario new creates a scenario" },
  {
    typed: ["log", "logs", "attach"],
    advice:
      "a node logs to DATACENTER/node.log in the directory that kvorum status prints: follow it with tail -f. For containers, use kvorum compose logs",
  },
  { typed: ["top", "stats", "memory"], advice: RESOURCES },
  {
    typed: ["exec", "cp"],
    advice:
      "kvorum shell runs data commands, and kvorum atomic a transaction; a local node's files are in the directory that kvorum status prints",
  },
  { typed: ["build", "pull"], advice: `a local cluster needs no image; ${IMAGE}` },
  {
    typed: ["images"],
    advice:
      "a local cluster has no image, and a node's metric kvorum_build_info has its version; for containers, use docker images kvorum",
  },
  {
    typed: ["volumes"],
    advice: "a local node's data is in the directory that kvorum status prints; for containers, use docker volume ls",
  },
  { typed: ["port"], advice: "kvorum status prints the addresses of each region" },
  {
    typed: ["events"],
    advice: "kvorum status --watch follows the datacenters, and kvorum console shows them on a map",
  },
  { typed: ["scale"], advice: SCALE },
  { typed: ["rm"], advice: "kvorum delete KEY deletes a key, and kvorum down removes a cluster" },
  { typed: ["ls"], advice: "kvorum list reads keys, and kvorum doctor shows the clusters of this directory" },
  {
    typed: ["config"],
    advice:
      "a node's settings are fixed at its start: a local node has them in DATACENTER/config.json, in the directory that kvorum status prints, and docs/reference/configuration.md lists all. kvorum status lists the datacenters, and kvorum compose --topology FILE validates a topology and prints its Compose file",
  },
  {
    typed: ["wait"],
    advice:
      "kvorum up --detach returns once the cluster is ready, and a write once it is durable; kvorum status shows the replicas' lag",
  },
];

const K6_COMMANDS: readonly Habit[] = [
  { typed: ["cloud", "login"], advice: "there is no hosted service: kvorum run emulates the regions on this machine" },
];

const ETCDCTL_COMMANDS: readonly Habit[] = [
  { typed: ["put"], advice: `use set, with an array as the key and JSON as the value: kvorum set '["name"]' '"Ada"'` },
  {
    typed: ["txn", "multi", "discard"],
    advice: "give all steps to one command, as in kvorum atomic check KEY VERSIONSTAMP set KEY VALUE delete KEY",
  },
  {
    typed: ["member", "cluster", "replicaof", "slaveof", "sentinel"],
    advice: "kvorum status lists the datacenters, and kvorum datacenter adds or removes one",
  },
  {
    typed: ["endpoint"],
    advice:
      "kvorum status shows each datacenter, and kvorum doctor checks their health; to compare their data, kvorum status --json has a stateDigest, which is equal at the same applied index",
  },
  {
    typed: ["snapshot"],
    advice:
      "kvorum backup FILE saves one, and kvorum restore FILE --data DIR --topology REGIONS checks and restores it",
  },
  { typed: ["lease"], advice: `there are no leases: ${EXPIRY}` },
  {
    typed: ["lock", "elect"],
    advice:
      "take a lock with kvorum atomic check KEY null set KEY VALUE --expire-in 60s, and delete the key to release it",
  },
  {
    typed: ["compact", "compaction", "defrag"],
    advice: "nodes compact their logs by themselves, and keep no earlier versions",
  },
  {
    typed: ["auth", "user", "acl"],
    advice:
      "there are no users, and a local cluster has no access control to set up; a cluster on your own hosts has tokens, which kvorum token add creates (docs/reference/security.md)",
  },
  {
    typed: ["role"],
    advice:
      "kvorum status shows each datacenter's role, and kvorum token add grants rights, by --database and not by key prefix",
  },
  {
    typed: ["check"],
    advice:
      "kvorum bench measures performance, kvorum doctor checks health, and kvorum scenario check validates a scenario",
  },
  { typed: ["make-mirror", "migrate"], advice: "kvorum export FILE and kvorum import FILE copy keys between clusters" },
];

const REDIS_COMMANDS: readonly Habit[] = [
  { typed: ["keys", "scan", "range", "randomkey"], advice: KEYS },
  {
    typed: ["info"],
    advice: "kvorum status shows roles and replication lag, and kvorum database list the number and size of the keys",
  },
  {
    typed: ["incr", "incrby", "incrbyfloat", "hincrby", "decr", "decrby"],
    advice: `use kvorum sum '["visits"]' 1 --number, or -1 to subtract`,
  },
  { typed: ["expire", "pexpire", "expireat", "pexpireat", "persist", "setex", "psetex", "getex"], advice: EXPIRY },
  { typed: ["ttl", "pttl", "expiretime"], advice: "an expiry cannot be read, so store the deadline in the value" },
  { typed: ["setnx"], advice: IF_ABSENT },
  { typed: ["getset", "append", "setrange", "setbit"], advice: IF_UNCHANGED },
  {
    typed: ["rename", "copy", "move", "getdel"],
    advice: "read the key with kvorum get, then use kvorum atomic check KEY VERSIONSTAMP set NEW_KEY VALUE delete KEY",
  },
  { typed: ["mset", "msetnx"], advice: "use kvorum atomic set KEY VALUE set KEY VALUE" },
  { typed: ["mget"], advice: "get reads one key, and list reads the keys under a prefix" },
  {
    typed: [
      "hset",
      "hmset",
      "hget",
      "hmget",
      "hgetall",
      "hkeys",
      "hvals",
      "hdel",
      "hexists",
      "hlen",
      "hsetnx",
      "hscan",
    ],
    advice: `give each field a key: kvorum set '["user",1,"name"]' '"Ada"' writes one, and kvorum list '["user",1]' reads them`,
  },
  {
    typed: ["sadd", "srem", "smembers", "sismember", "scard", "sscan", "spop", "sinter", "sunion", "sdiff"],
    advice: `give each member a key: kvorum set '["tags","red"]' true adds one, and kvorum list '["tags"]' reads them`,
  },
  {
    typed: [
      "zadd",
      "zrem",
      "zrange",
      "zrevrange",
      "zrangebyscore",
      "zscore",
      "zincrby",
      "zcard",
      "zrank",
      "zrevrank",
      "zcount",
      "zpopmin",
    ],
    advice: `keys are sorted, so put the score in the key: kvorum set '["scores",42,"ada"]' true, then kvorum list '["scores"]'`,
  },
  {
    typed: [
      "lpush",
      "rpush",
      "lpop",
      "rpop",
      "blpop",
      "brpop",
      "lrange",
      "llen",
      "lindex",
      "lset",
      "lrem",
      "ltrim",
      "lmove",
      "rpoplpush",
      "xadd",
      "xread",
      "xrange",
      "xlen",
      "xgroup",
      "xreadgroup",
      "xack",
    ],
    advice:
      "a database has one queue: kvorum enqueue adds to it, kvorum listen takes from it, and kvorum queue shows it. For a list that stays, use numbered keys",
  },
  {
    typed: ["publish", "subscribe", "psubscribe", "pubsub"],
    advice:
      "there are no channels: every kvorum watch KEY sees a set of that key, while a message of kvorum enqueue goes to one kvorum listen",
  },
  {
    typed: ["monitor", "slowlog"],
    advice:
      "no command prints every operation: kvorum watch follows up to ten keys, and kvorum dev shows an application's calls and their latency",
  },
  { typed: ["latency"], advice: LATENCY },
  { typed: ["client"], advice: "clients are not listed; a node's metric kvorum_connections counts them" },
  { typed: ["eval", "evalsha", "script"], advice: SCRIPTS },
  { typed: ["select"], advice: "pass --database NAME to each command, or use .database NAME in kvorum shell" },
  {
    typed: ["flushall", "flushdb"],
    advice: "kvorum database drop '' deletes the keys of the unnamed database, and database list names the others",
  },
];

export const COMMAND_HABITS: readonly Habit[] = [
  ...COMPOSE_COMMANDS,
  ...K6_COMMANDS,
  ...ETCDCTL_COMMANDS,
  ...REDIS_COMMANDS,
];

/** After `kvorum compose`. The other commands of Docker Compose work on the file that kvorum writes. */
export const COMPOSE_HABITS: readonly Habit[] = [
  { typed: ["config"], advice: "kvorum compose, without a command, prints the file" },
  { typed: ["build", "pull", "create"], advice: IMAGE },
  {
    typed: ["ls"],
    advice: "docker compose ls lists this machine's projects, and kvorum compose ps this directory's containers",
  },
  { typed: ["version"], advice: "use docker compose version, or kvorum --version" },
  { typed: ["rm"], advice: "kvorum compose down removes the containers, and with --volumes their data" },
  { typed: ["scale"], advice: SCALE },
  { typed: ["watch"], advice: RESTART_ON_CHANGE },
];
