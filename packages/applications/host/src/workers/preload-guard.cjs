// Node runs this before an application's worker. It is a file because --require takes no data URL, and --import would send a CommonJS
// entry through the ES module loader. guard-workers.ts provides the text. The thread of module hooks also runs this, and gets none.
const threads = require("node:worker_threads");

const guard = threads.getEnvironmentData("kvorum.guard");
if (guard !== undefined) {
  threads.setEnvironmentData("kvorum.guard", undefined);
  require("node:vm").runInThisContext(guard);
}
