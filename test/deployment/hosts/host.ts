// A host: a network namespace with one link to this one, and its own monotonic clock. It lives only as long as a
// process that waits in it, so nothing leaks however the tests end.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";

const SECONDS_PER_DAY = 86_400;

export class Host implements Disposable {
  readonly address: string;
  /** The command prefix that runs a program on this host. */
  readonly enter: readonly string[];
  readonly #keeper: ChildProcess;

  private constructor(number: number, keeper: ChildProcess) {
    this.address = `10.77.${number}.2`;
    this.enter = ["nsenter", "--target", `${keeper.pid}`, "--net", "--time", "--no-fork"];
    this.#keeper = keeper;
  }

  /** @param number 1 to 254, unique per host */
  static async create(number: number): Promise<Host> {
    const uptime = `--monotonic=${number * SECONDS_PER_DAY}`;
    const keeper = spawn("unshare", ["--net", "--time", uptime, "sh", "-c", "echo; exec cat"], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    await once(keeper.stdout, "data");
    const host = new Host(number, keeper);
    const [cable, gateway] = [`host${number}`, `10.77.${number}.1`];
    configure(
      [],
      [
        `link add ${cable} type veth peer name eth0 netns ${keeper.pid}`,
        `address add ${gateway}/24 dev ${cable}`,
        `link set ${cable} up`,
      ],
    );
    configure(host.enter, [
      "link set lo up",
      `address add ${host.address}/24 dev eth0`,
      "link set eth0 up",
      `route add default via ${gateway}`,
    ]);
    return host;
  }

  [Symbol.dispose](): void {
    this.#keeper.kill();
  }
}

/** Commands of `ip`, in the namespace that `enter` leads to. */
export function configure(enter: readonly string[], commands: readonly string[]): void {
  const [program = "", ...words] = [...enter, "ip", "-batch", "-"];
  execFileSync(program, words, { input: `${commands.join("\n")}\n` });
}
