// gRPC server reflection, set up at its first call: indexing the schema would take a tenth of a node's start-up.
import type { handleBidiStreamingCall, MethodDefinition, Server } from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { mustExist } from "@kvorum/base";

type Schema = ConstructorParameters<typeof ReflectionService>[0];

interface Method extends MethodDefinition<unknown, unknown> {
  readonly handle: handleBidiStreamingCall<unknown, unknown>;
}

const PATHS = ["v1", "v1alpha"].map((version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`);

export function addReflection(server: Server, loadSchema: () => Schema): void {
  let methods: readonly Method[] | undefined;
  for (const path of PATHS) {
    const load = (): Method => {
      methods ??= createMethods(loadSchema());
      return mustExist(
        methods.find((method) => method.path === path),
        `the method ${path}`,
      );
    };
    const handle: Method["handle"] = (call) => load().handle(call);
    server.register(
      path,
      handle,
      (response) => load().responseSerialize(response),
      (bytes) => load().requestDeserialize(bytes),
      "bidi",
    );
  }
}

function createMethods(schema: Schema): readonly Method[] {
  const methods: Method[] = [];
  new ReflectionService(schema).addToServer({
    addService: (service, handlers) => {
      for (const [name, method] of Object.entries(service)) {
        methods.push({ ...method, handle: handlers[name] as Method["handle"] });
      }
    },
  });
  return methods;
}
