// A program that runs the command line of a systemd unit, with its variables and credentials. Arguments: UNIT ROOT.
// Absolute paths of kvorum's lead into the directory ROOT. It does not imitate systemd's sandbox.
import { copyFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const [unit = "", root = ""] = process.argv.slice(2);
const credentials = join(root, "run", "credentials");
const text = readFileSync(unit, "utf8")
  .replace(/\/(?:etc|var\/lib|usr\/local\/lib\/node_modules)\/kvorum/g, (path) => root + path)
  .replaceAll("%d", credentials);

function valuesOf(name: string): readonly string[] {
  return text.match(new RegExp(`(?<=^${name}=).*`, "gm")) ?? [];
}

mkdirSync(credentials, { recursive: true });
for (const [name = "", path = ""] of valuesOf("LoadCredential").map((value) => value.split(":"))) {
  copyFileSync(path, join(credentials, name));
}
const files = valuesOf("EnvironmentFile").map((value) => value.replace(/^-/, ""));
const assignments = [...valuesOf("Environment"), ...files.filter(existsSync).map((file) => readFileSync(file, "utf8"))]
  .flatMap((line) => line.trim().split(/\s+/))
  .map((word) => word.split("="));
const environment = { PATH: dirname(process.execPath), ...Object.fromEntries(assignments) };
if (environment.KVORUM_HOST !== "127.0.0.1") {
  throw new Error("a test's node listens on loopback: set KVORUM_HOST in the unit's EnvironmentFile");
}
const words = valuesOf("ExecStart").flatMap((line) => line.split(" "));
process.chdir("/");
process.execve?.(words[0] ?? "", words, environment);
