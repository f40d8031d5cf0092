import { expect, test } from "vitest";
import { type SentRequest, TaskRequests } from "./task-requests.ts";

const FAILURE = { kind: "Error", text: "it broke", place: null, isAssertion: false };

/**
 * A step is `METHOD PATH RESULT [USER]`, `commit` for one of the task, or `commit N` for one of the handler of its Nth request.
 * The result is a status, `reset` for no response, `cut` for a broken body, `assert`
 * for a failed assertion in the handler, or `…` for a response that the next step `answer RESULT` gives.
 * @returns the number of failures that remain
 */
async function play(steps: string): Promise<number> {
  const requests = new TaskRequests(() => expect.unreachable("no request is late"));
  const all: SentRequest[] = [];
  const waiting: SentRequest[] = [];
  for (const step of steps.split(", ")) {
    const [method = "", path = "", result = "", user = ""] = step.split(" ");
    if (method === "commit") {
      (all[Number(path) - 1] ?? requests).noteCommit();
    } else if (method === "answer") {
      await answer(waiting.shift(), path);
    } else {
      const sent = requests.begin({ method, path, identity: `${method} ${path} ${user}` });
      all.push(sent);
      await (result === "…" ? waiting.push(sent) : answer(sent, result));
    }
  }
  const failure = await requests.finish(undefined);
  expect([failure === null, requests.inFlight.size]).toEqual([requests.failures.length === 0, 0]);
  return requests.failures.length;
}

async function answer(sent: SentRequest | undefined, result: string): Promise<void> {
  if (result === "reset") {
    return sent?.fail(FAILURE);
  }
  const body = result === "cut" ? new ReadableStream({ pull: (stream) => stream.error(new Error("cut")) }) : "text";
  const cause = result === "assert" ? { ...FAILURE, isAssertion: true } : undefined;
  await new Promise<void>((resolve) =>
    sent?.receive(new Response(body, { status: Number(result) || 200 }), cause, () => resolve()),
  );
}

test.for([
  ["GET /cart 200", 0],
  ["GET /cart 404", 0],
  ["GET /cart 500", 1],
  ["GET /cart reset", 1],
  ["GET /cart cut", 1],
  // Retries.
  ["GET /cart 500, GET /cart 200", 0],
  ["POST /cart 503, POST /cart reset, POST /cart cut, POST /cart 303", 0],
  ["GET /cart 500, GET /health 200, HEAD /cart 200, OPTIONS /cart 200, GET /cart 200", 0],
  ["POST /cart 500, GET /cart 200, POST /cart 200", 0],
  ["GET /a 500, GET /b 500, GET /a 200, GET /b 200", 0],
  ["POST /login 200, commit, GET /cart 500, GET /cart 200, POST /cart 200", 0],
  ["POST /cart …, commit, answer 500, POST /cart …, commit, answer 200", 0],
  ["POST /cart …, commit 1, answer 500, commit 1, POST /cart …, commit 2, answer 200", 0],
  // Parallel requests.
  ["PUT /a …, PUT /b …, answer 503, answer 503, PUT /a …, commit 3, answer 200, PUT /b 200", 0],
  ["PUT /a …, PUT /b …, answer 503, answer 503, PUT /b 503, PUT /b 200, PUT /a 503, PUT /a 200", 0],
  ["PUT /a …, PUT /b …, answer 503, commit 2, PUT /a 200, answer 503, PUT /b 200", 0],
  ["PUT /a …, GET /b 200, answer 503, PUT /a 200", 0],
  ["PUT /a 503, PUT /a …, PUT /b 200, answer 200", 0],
  ["PUT /a …, PUT /b …, answer 503, answer 503, PUT /a 200", 1],
  ["PUT /a …, PUT /b …, answer 503, answer 503, PUT /c 200, PUT /a 200, PUT /b 200", 2],
  ["PUT /a …, PUT /b …, answer 503, answer 200, PUT /b 200, PUT /a 200", 1],
  ["PUT /b …, GET /a 500, PUT /b 200, answer 200, GET /a 200", 1],
  // A background write of an earlier request.
  ["POST /login 200, GET /cart 503, commit 1, GET /cart 200", 0],
  ["GET /cart …, GET /shop 200, answer 503, commit 2, GET /cart 200", 0],
  // A retry that does not succeed.
  ["GET /cart 500, GET /cart 500", 1],
  ["GET /cart 500, GET /cart 401", 1],
  ["GET /cart 500, GET /cart cut", 1],
  ["GET /cart 200, GET /cart 500", 1],
  ["GET /cart assert, GET /cart 200", 1],
  // Another request.
  ["GET /cart 500, GET /shop 200", 1],
  ["GET /cart 500, POST /cart 200", 1],
  ["GET /cart 500 visitor, GET /cart 200 member", 1],
  ["GET /cart …, GET /cart …, answer 500, answer 200", 1],
  // A write in between.
  ["GET /cart 500, POST /cart 200, GET /cart 200", 1],
  ["GET /cart 500, DELETE /cart 404, GET /cart 200", 1],
  ["GET /cart 500 ada, PUT /cart 200 bob, GET /cart 200 ada", 1],
  ["POST /checkout 500, POST /cart 200, POST /checkout 200", 1],
  ["GET /cart …, POST /cart 200, answer 500, GET /cart 200", 1],
  ["PUT /a …, PUT /b …, answer 503, commit 2, answer 200, PUT /a 200", 1],
  ["GET /add …, GET /cart 500, commit 1, answer 200, GET /cart 200", 1],
  ["GET /cart …, POST /cart …, answer 500, GET /cart 200, answer 200", 1],
  ["POST /cart 500, GET /cart 500, POST /cart 200, GET /cart 200", 1],
  ["PUT /a 500, PUT /b 500, PUT /a 200, PUT /b 200", 2],
  ["GET /cart 500, commit, GET /cart 200", 1],
  ["GET /cart 500, GET /add …, commit 2, answer 200, GET /cart 200", 1],
  ["GET /cart 500, GET /add 200, commit 2, GET /cart 200", 1],
  ["GET /cart 500, POST /cart 200, GET /cart 500, GET /cart 200", 1],
] as const)("TaskRequests: %s leaves %i failed", async ([steps, failures]) => {
  expect(await play(steps)).toBe(failures);
});

test("TaskRequests: a request keeps the redirects that it followed, also if it then gets no response", async () => {
  const requests = new TaskRequests(() => {});
  for (const result of ["404", "reset"]) {
    const sent = requests.begin({ method: "GET", path: "/", identity: result });
    sent.redirect(301, "/home");
    sent.redirect(303, "/signin");
    await answer(sent, result);
  }
  expect(requests.statuses).toEqual([404]);
  expect(requests.redirects).toEqual(
    [404, null].map((finalStatus) => ({ statuses: [301, 303], target: "/signin", finalStatus })),
  );
});
