// A connection to a node that converts the timestamps of events, traces and audits to this machine's clocks, so
// that they can be compared with each other and with clients' observations.
import { createInstantMs, createWallMs, type DatacenterId } from "@kvorum/base";
import type { ClockOffset, NodeClock } from "@kvorum/cluster";
import type { AdminConnection, JournalPage, NodeAudit, NodeMeasurements, NodeTraces } from "@kvorum/protocol";
import type { NodeClocks } from "./node-clocks.ts";

export function convertTimestamps(
  admin: AdminConnection,
  datacenter: DatacenterId,
  clocks: NodeClocks,
): AdminConnection {
  // Await the response first: the call may close a metrics window, which must not be delayed.
  const shifted = async <T>(asked: Promise<T>, shift: (answer: T, clock: NodeClock) => T): Promise<T> =>
    shift(await asked, await clocks.measure(datacenter, admin));
  return {
    ...admin,
    getStatus: (timeoutMs) =>
      clocks.track(
        datacenter,
        () => admin.getStatus(timeoutMs),
        (it) => it.runtime,
      ),
    takeFigures: (options) => shifted(admin.takeFigures(options), shiftMeasurements),
    readJournal: (cursor, timeoutMs) => shifted(admin.readJournal(cursor, timeoutMs), shiftJournal),
    observe: (request, timeoutMs) =>
      shifted(
        clocks.track(
          datacenter,
          () => admin.observe(request, timeoutMs),
          (it) => it.status.runtime,
        ),
        (it, clock) => ({ ...it, journal: shiftJournal(it.journal, clock) }),
      ),
    traceEntries: (indexes) => shifted(admin.traceEntries(indexes), shiftTraces),
    takeAudit: () => shifted(admin.takeAudit(), shiftAudit),
  };
}

function shiftMeasurements(measurements: NodeMeasurements, { monotonicMs }: ClockOffset): NodeMeasurements {
  return {
    ...measurements,
    events: measurements.events.map((event) => ({ ...event, atMs: event.atMs - monotonicMs })),
    windowStartedAtMs: measurements.windowStartedAtMs - monotonicMs,
  };
}

function shiftJournal(page: JournalPage, { monotonicMs }: ClockOffset): JournalPage {
  return {
    ...page,
    asOfMs: page.asOfMs - monotonicMs,
    steps: page.steps.map((step) => ({ ...step, atMs: step.atMs - monotonicMs })),
    entries: page.entries.map((entry) => ({ ...entry, commitAtMs: entry.commitAtMs - monotonicMs })),
    quorums: page.quorums.map((quorum) => ({ ...quorum, atMs: quorum.atMs - monotonicMs })),
    reads: page.reads.map((read) => ({ ...read, atMs: read.atMs - monotonicMs })),
  };
}

function shiftTraces(answer: NodeTraces, { monotonicMs }: ClockOffset): NodeTraces {
  const here = (atMs: number | null): number | null => (atMs === null ? null : atMs - monotonicMs);
  const traces = answer.traces.map((trace) => ({
    index: trace.index,
    appendedAtMs: here(trace.appendedAtMs),
    receivedAtMs: here(trace.receivedAtMs),
    flushedAtMs: here(trace.flushedAtMs),
    committedAtMs: here(trace.committedAtMs),
    appliedAtMs: here(trace.appliedAtMs),
  }));
  return { ...answer, traces };
}

type Missed = NodeAudit["openReads"][number]["missed"][number];

/** Assumes the latest acknowledgement and earliest read that the error allows, to avoid false violations. */
function shiftAudit(audit: NodeAudit, { monotonicMs, wallMs, errorMs, isShared }: NodeClock): NodeAudit {
  if (audit.plan === null) {
    return audit;
  }
  const uncertaintyMs = isShared || monotonicMs === 0 ? 0 : errorMs;
  const shiftMissed = (missed: Missed): Missed => ({
    ...missed,
    committedAtMs: createWallMs(missed.committedAtMs - wallMs),
  });
  return {
    ...audit,
    startedAtMs: createWallMs(audit.startedAtMs - wallMs),
    examples: audit.examples.map((read) => ({
      ...read,
      readAtMs: createWallMs(read.readAtMs - wallMs),
      committedAtMs: createWallMs(read.committedAtMs - wallMs),
    })),
    told: audit.told.map((told) => ({ ...told, atMs: createInstantMs(told.atMs - monotonicMs + uncertaintyMs) })),
    openReads: audit.openReads.map((read) => ({
      ...read,
      readAtMs: createWallMs(read.readAtMs - wallMs),
      knownUntilMs: createInstantMs(read.knownUntilMs - monotonicMs - uncertaintyMs),
      missed: read.missed.map(shiftMissed),
    })),
  };
}
