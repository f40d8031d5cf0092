// A real Kubernetes cluster for one test file, in Linux namespaces of its own.
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { ENVIRONMENT, findMissing, run } from "./tools.ts";

const NAMESPACES = ["--net", "--pid", "--mount-proc", "--kill-child"];
const CONTROL_PLANE = [
  "ip",
  "openssl",
  "etcd",
  "kubectl",
  "kube-apiserver",
  "kube-scheduler",
  "kube-controller-manager",
];
/** Shorter than the test timeout, so that kubectl reports what it waited for. */
const WAIT_TIMEOUT = "--timeout=240s";

/** Why a control plane with these extra programs cannot run here. */
export function findObstacle(programs: readonly string[]): string | undefined {
  const hasNamespaces = spawnSync("unshare", [...NAMESPACES, "true"]).status === 0;
  return hasNamespaces ? findMissing([...CONTROL_PLANE, ...programs]) : "needs root on Linux, to make namespaces";
}

export class TestCluster implements AsyncDisposable {
  readonly directory = mkdtempSync(join(tmpdir(), "kvorum-k8s-"));
  readonly #env = { ...ENVIRONMENT, HOME: this.directory, KUBECONFIG: join(this.directory, "kubeconfig") };
  #process: ChildProcess | undefined;
  #ended: Promise<unknown> | undefined;

  /** Starts a kubelet too if its directory has `images.tar`; otherwise only a control plane. */
  async start(): Promise<void> {
    const script = join(import.meta.dirname, "control-plane.sh");
    const child = spawn("unshare", [...NAMESPACES, script], { cwd: this.directory, env: this.#env });
    this.#process = child;
    this.#ended = once(child, "exit");
    const failure = await Promise.race([once(child.stdout, "data").then(() => null), text(child.stderr)]);
    if (failure !== null) {
      throw new Error(`Kubernetes did not start: ${failure}`);
    }
  }

  /** @param words separated by spaces */
  kubectl(words: string, input = ""): Promise<string> {
    const inside = ["nsenter", `--target=${this.#process?.pid}`, "--net"];
    return run([...inside, "kubectl", ...words.split(" ")], { env: this.#env, input });
  }

  async wait(words: string): Promise<void> {
    await this.kubectl(`wait ${WAIT_TIMEOUT} ${words}`);
  }

  async create(items: readonly object[]): Promise<void> {
    await this.kubectl("create -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  }

  /** Uses local directories in place of cloud disks. */
  async addVolumes(count: number): Promise<void> {
    const volumes = Array.from({ length: count }, (_, index) => {
      const name = `volume-${index}`;
      const path = join(this.directory, name);
      mkdirSync(path);
      chmodSync(path, 0o777);
      const spec = { capacity: { storage: "10Gi" }, accessModes: ["ReadWriteOnce"], hostPath: { path } };
      return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
    });
    await this.create(volumes);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process?.stdin?.end();
    await this.#ended;
    const list = join(this.directory, "cgroups");
    if (existsSync(list)) {
      await run(["find", ...readFileSync(list, "utf8").trim().split("\n"), "-type", "d", "-delete"]);
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
