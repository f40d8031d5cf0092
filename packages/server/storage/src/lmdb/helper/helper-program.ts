// The program of a helper process: it calls lmdb-js for the worker thread that started it (helper-process.ts).
//
// It is a string, so that it needs no file of its own in a user's bundle. A message is a length of four bytes and a structured clone.
// A request is a list of calls, and only the last one is answered. If an earlier one fails, so does every later call of its
// environment except `close`, so that no part of a failed transaction is committed.

/** Its arguments: the path of lmdb-js, the name of a Windows pipe or "" for descriptor 3, and how long to wait on that pipe in ms. */
export const HELPER_PROGRAM = `
const net = require("node:net");
const v8 = require("node:v8");
const [lmdbPath, pipeName, connectTimeoutMs] = process.argv.slice(1);
process.title = "kvorum-lmdb";

// A service manager signals all processes of a program, which may still write while it shuts down.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => {});
// A normal exit would hang in an open transaction. The stores survive a kill.
const end = () => process.kill(process.pid, "SIGKILL");

const copy = (bytes, start, end) => new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start).slice();
const bytes = () => ({
  encoder: { encode: (value) => value, decode: (value) => copy(value, 0, value.length) },
  keyEncoder: { writeKey: (key, target, start) => (target.set(key, start), start + key.length), readKey: copy },
});

let lmdb;
const environments = new Map();
const CALLS = {
  load: () => void (lmdb = require(lmdbPath)),
  open(_, id, options) {
    const root = lmdb.open({ ...options, ...bytes() });
    environments.set(id, { root, tables: new Map([[null, root]]), readers: new Map() });
  },
  openTable(it, options) {
    const table = it.root.openDB({ ...options, ...bytes() });
    return table !== undefined && Boolean(it.tables.set(options.name, table));
  },
  invoke: (it, table, method, ...values) => it.tables.get(table)[method](...values),
  range(it, table, options, reader, rowsMax, bytesMax) {
    const rows = [];
    let sizeBytes = 0;
    for (const { key, value } of it.tables.get(table).getRange({ ...options, transaction: it.readers.get(reader) })) {
      sizeBytes += key.length + value.length;
      if (rows.push([key, value]) >= rowsMax || sizeBytes >= bytesMax) return [rows, true];
    }
    return [rows, false];
  },
  begin: (it) => void it.root.transactionSync(() => ({ then: (settle) => void (it.settle = settle) })),
  finish(it, how) {
    const { settle } = it;
    it.settle = undefined;
    settle?.(how === "abort" ? lmdb.ABORT : undefined);
  },
  beginRead: (it, reader) => void it.readers.set(reader, it.root.useReadTransaction()),
  endRead(it, reader) {
    it.readers.get(reader).done();
    it.readers.delete(reader);
  },
  close(it, id) {
    environments.delete(id);
    CALLS.finish(it, "abort");
    it.root.resetReadTxn();
    it.root.close();
  },
};

function run([id, name, ...values], isAnswered) {
  const it = environments.get(id);
  if (it?.failure && name !== "close") return it.failure;
  try {
    return { result: CALLS[name](it, ...values) };
  } catch ({ message, code }) {
    const failure = { error: { message, code } };
    if (it && !isAnswered) it.failure = failure;
    return failure;
  }
}

function serve(socket) {
  let chunks = [];
  let sizeBytes = 0;
  socket.on("error", end).on("end", end).on("data", (chunk) => {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes < 4 || sizeBytes < 4 + Buffer.concat(chunks, 4).readUInt32LE()) return;
    const calls = v8.deserialize(Buffer.concat(chunks).subarray(4));
    [chunks, sizeBytes] = [[], 0];
    const answer = v8.serialize(calls.map((call, index) => run(call, index === calls.length - 1)).at(-1));
    const length = Buffer.allocUnsafe(4);
    length.writeUInt32LE(answer.length);
    socket.write(Buffer.concat([length, answer]));
  });
}

if (pipeName === "") {
  serve(new net.Socket({ fd: 3 }));
} else {
  const timer = setTimeout(end, Number(connectTimeoutMs));
  const server = net.createServer((socket) => {
    clearTimeout(timer);
    server.close();
    serve(socket);
  });
  server.listen(pipeName);
}
`;
