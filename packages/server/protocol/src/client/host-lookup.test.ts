import dns from "node:dns";
import { afterEach, expect, test, vi } from "vitest";
import { lookUpHost } from "./host-lookup.ts";

type Callback = (error: Error | null, addresses?: readonly dns.LookupAddress[]) => void;

const at = (address: string): readonly dns.LookupAddress[] => [{ address, family: 4 }];

function holdLookups(): readonly Callback[] {
  const pending: Callback[] = [];
  vi.spyOn(dns, "lookup").mockImplementation(((_host: string, _options: unknown, callback: Callback) =>
    pending.push(callback)) as never);
  return pending;
}

afterEach(() => void vi.restoreAllMocks());

test("lookUpHost: a name uses one thread, however often it is dialed", async () => {
  const pending = holdLookups();
  const lookups = Promise.allSettled([lookUpHost("dead.test"), lookUpHost("dead.test")]);
  expect(pending).toHaveLength(1);
  pending[0]?.(new Error("timeout"));
  expect(await lookups).toMatchObject([{ status: "rejected" }, { status: "rejected" }]);
});

test("lookUpHost: a slow lookup falls back to the last addresses, and a prompt one replaces them", async () => {
  const pending = holdLookups();
  const first = lookUpHost("alive.test");
  pending[0]?.(null, at("127.0.0.1"));
  await first;
  expect(await lookUpHost("alive.test")).toEqual(at("127.0.0.1"));
  const third = lookUpHost("alive.test");
  pending[1]?.(null, at("127.0.0.2"));
  expect(await third).toEqual(at("127.0.0.2"));
});
