// The image's health check, which needs no curl: asks the datacenter in this container whether it serves. By a plain
// socket, since it runs every few seconds beside every datacenter: 40 ms of processor time, an HTTP client takes 90.
const { connect } = await import(process.env.KVORUM_TLS_CERT ? "node:tls" : "node:net");

const timeoutMs = 4_000;

let answer = "";
const host = ["0.0.0.0", "::", undefined].includes(process.env.KVORUM_HOST) ? "127.0.0.1" : process.env.KVORUM_HOST;
// It asks its own container and shows nothing, so it need not know the names in the certificate.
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
// Not end(): a server takes that for a client that has gone away. It wants a Host, whatever it is.
socket.write("GET /healthz HTTP/1.0\r\nHost: localhost\r\n\r\n");
