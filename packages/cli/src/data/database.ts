// kvorum database list | size | drop: the databases of a cluster.
import { assertDatabaseListed } from "@kvorum/kv";
import type { KvDatabase } from "@kvorum/sdk";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import { formatTable } from "../output/table.ts";

type DatabaseOptions = ClientOptions & OutputOptions;

const NAME_TEXT = 'a name from `database list`; "" is the default database';

export function createDatabaseCommand(context: CliContext): CliCommand {
  const database = new CliCommand("database").description("list, measure and drop databases");
  for (const command of [createListCommand(context), createSizeCommand(context), createDropCommand(context)]) {
    database.addCommand(command.sharedOptions("region", "timeout", "cluster", "json"));
  }
  return database;
}

function createListCommand(context: CliContext): CliCommand {
  return new CliCommand("list")
    .description("list the databases and their sizes")
    .examples("kvorum database list")
    .action((options: DatabaseOptions) =>
      runCommand(context, options, async () => {
        const databases = await readDatabases(context, options);
        return { document: { databases }, text: formatDatabases(context, databases) };
      }),
    );
}

function createSizeCommand(context: CliContext): CliCommand {
  return new CliCommand("size")
    .description("show the number of records and bytes in a database")
    .argument("[name]", NAME_TEXT, "")
    .examples("kvorum database size sessions")
    .action((name: string, options: DatabaseOptions) =>
      runCommand(context, options, async () => {
        const databases = await readDatabases(context, options);
        const found = databases.find((database) => database.name === name) ?? { name, records: 0, bytes: 0 };
        return { document: found, text: `${found.records} records, ${found.bytes} bytes\n` };
      }),
    );
}

function createDropCommand(context: CliContext): CliCommand {
  return new CliCommand("drop")
    .description("delete a database with its records and queue messages; the default database is only emptied")
    .argument("<name>", NAME_TEXT)
    .examples("kvorum database drop sessions")
    .action((name: string, options: DatabaseOptions) =>
      runCommand(context, options, () => drop(context, name, options)),
    );
}

async function drop(context: CliContext, name: string, options: DatabaseOptions): Promise<CommandReport> {
  return await withClient(context, options, async (kv, call) => {
    assertDatabaseListed(name, await kv.listDatabases(call));
    await kv.dropDatabase(name, call);
    return { document: { ok: true, name }, text: `dropped ${JSON.stringify(name)}\n` };
  });
}

function readDatabases(context: CliContext, options: DatabaseOptions): Promise<readonly KvDatabase[]> {
  return withClient(context, options, (kv, call) => kv.listDatabases(call));
}

function formatDatabases({ paint }: CliContext, databases: readonly KvDatabase[]): string {
  if (databases.length === 0) {
    return "nothing was written yet\n";
  }
  return formatTable(
    [
      { title: "database", align: "left" },
      { title: "records", align: "right" },
      { title: "bytes", align: "right" },
    ],
    databases.map(({ name, records, bytes }) => [name === "" ? '""' : name, `${records}`, `${bytes}`]),
    paint,
  );
}
