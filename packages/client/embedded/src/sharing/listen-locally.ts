// Listens on a local socket that ends with this thread. Others take a refused connection for that end, and an accepted one for its life.
import type { Server } from "node:net";
import { isPermitted } from "@kvorum/runtime";

/** By platform: the C library, and the request FIOCLEX of its ioctl. fcntl would need a variadic argument, which Deno cannot pass on macOS. */
const CLOSE_ON_EXEC: Partial<Record<NodeJS.Platform, readonly [library: string, request: number]>> = {
  linux: ["libc.so.6", 0x5451],
  darwin: ["libSystem.B.dylib", 0x20006601],
};
const STANDARD_DESCRIPTORS = 3;

/** It does not keep the process alive. */
export function listenLocally(server: Server, path: string): void {
  // Without `exclusive`, the primary of node:cluster would listen in place of its worker.
  server.listen({ path, exclusive: true }).unref();
  if ("deno" in process.versions) {
    hideFromChildren(Reflect.get(server, "_handle")?.fd);
  }
}

/** Deno 2.9 lets child processes inherit the socket, which then accepts connections for as long as one of them runs. */
function hideFromChildren(descriptor: number | undefined): void {
  const deno = Reflect.get(globalThis as object, "Deno");
  const [name, request] = CLOSE_ON_EXEC[process.platform] ?? [];
  if (
    name === undefined ||
    !isPermitted({ name: "ffi" }) ||
    descriptor === undefined ||
    descriptor < STANDARD_DESCRIPTORS
  ) {
    return;
  }
  try {
    const library = deno.dlopen(name, { ioctl: { parameters: ["i32", "usize"], result: "i32" } });
    library.symbols.ioctl(descriptor, request);
    library.close();
  } catch {
    // The C library has another name. The socket works nevertheless.
  }
}
