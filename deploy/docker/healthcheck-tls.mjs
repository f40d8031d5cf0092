// The health check of a datacenter with TLS. It uses a plain socket: 40 ms of CPU time, against 90 ms with an HTTP client.
import { connect } from "node:tls";

const timeoutMs = 4_000;

let answer = "";
const host = ["0.0.0.0", "::", undefined].includes(process.env.KVORUM_HOST) ? "127.0.0.1" : process.env.KVORUM_HOST;
// It connects to its own container and sends no credentials, so it need not verify the certificate's names.
const socket = connect({
  host,
  rejectUnauthorized: false,
  port: Number(process.env.KVORUM_HTTP_PORT),
  timeout: timeoutMs,
});
socket.setEncoding("utf8");
socket.on("data", (text) => {
  answer += text;
});
socket.on("timeout", () => socket.destroy(new Error(`no answer within ${timeoutMs} ms`)));
socket.on("error", (error) => {
  answer = error.message;
});
socket.on("close", () => {
  const [head = "", body = answer] = answer.split("\r\n\r\n");
  process.stdout.write(body === "" ? head : body);
  process.exitCode = /^HTTP\/1\.\d 200 /.test(head) ? 0 : 1;
});
// Not end(): the server would treat that as a disconnect. A Host header is required, with any value.
socket.write("GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n");
