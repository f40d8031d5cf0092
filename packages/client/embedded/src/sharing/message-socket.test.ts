import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { PART_BYTES_MIN } from "@kvorum/base";
import { expect, onTestFinished, test } from "vitest";
import { SOCKET_WRITE_BYTES } from "../limits.ts";
import { MESSAGE, MessageSocket } from "./message-socket.ts";

test("MessageSocket: messages of every size arrive whole and in order, also when the kernel's buffer is full", async () => {
  const sizes = [0, 1, PART_BYTES_MIN, SOCKET_WRITE_BYTES - 6, SOCKET_WRITE_BYTES, 5, 1_000_000];
  const bodies = Array.from({ length: 8 }, () => sizes)
    .flat()
    .map((size, number) => Buffer.alloc(size, `message ${number}`));
  const received: Buffer[] = [];
  const complete = Promise.withResolvers<void>();
  await using server = createServer((socket) => {
    const receiver = new MessageSocket(socket, {
      onMessage: (_, body) => {
        if (received.push(body) === bodies.length) {
          receiver.close();
          complete.resolve();
        }
      },
      onClose: () => complete.reject(new Error("the sender has closed")),
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(socket, "connect");
  const sender = new MessageSocket(socket, { onMessage: () => {}, onClose: () => {} });
  onTestFinished(() => sender.close());

  const accepted: number[] = [];
  for (const [number, body] of bodies.entries()) {
    sender.send(MESSAGE.session, body, () => accepted.push(number));
  }
  await complete.promise;
  expect(bodies.map((body, number) => received[number]?.equals(body))).not.toContain(false);
  expect(accepted).toEqual([...bodies.keys()]);
});
