// The length of a database's queue, and its first pending messages.
import { formatCount } from "@kvorum/base";
import type { QueueMessage } from "../../protocol/api.ts";
import { type QueryContext, useQuery } from "../api/use-query.ts";
import { Pane } from "../shell/pane.tsx";

const STATE_CLASSES = { ready: "tag warning", delayed: "tag", inFlight: "tag success" };
const RELATIVE_TIME = new Intl.RelativeTimeFormat("en", { style: "narrow" });
const UNITS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
] as const;

export function QueuePane({ context, database }: { readonly context: QueryContext; readonly database: string }) {
  const { data, error } = useQuery(context, "getQueue", { database });
  const { ready = 0, delayed = 0, inFlight = 0 } = data?.counts ?? {};
  const length = ready + delayed + inFlight;
  const messages = data?.messages ?? [];
  const header = data && (
    <>
      <span class="muted">
        {formatCount(length, "message")}: {ready} ready, {delayed} delayed, {inFlight} in flight
      </span>
      {!data.isLeader && <span class="tag warning push-right">read at {data.datacenter}, may be behind</span>}
    </>
  );
  return (
    <Pane name="Queue" header={header} error={error}>
      {messages.length > 0 && (
        <table class="data-table">
          <thead>
            <tr>
              <th class="narrow">State</th>
              <th class="narrow">Due</th>
              <th class="medium">Attempts</th>
              <th>Message</th>
            </tr>
          </thead>
          <tbody>
            {messages.map((message) => (
              <MessageRow key={message.id} {...message} />
            ))}
          </tbody>
        </table>
      )}
      {length > messages.length && (
        <p class="empty">{formatCount(length - messages.length, "more message")} not listed.</p>
      )}
    </Pane>
  );
}

function MessageRow({ state, dueInMs, deliveries, attemptsLeft, type, preview }: QueueMessage) {
  const [unit, unitMs] = UNITS.find(([, ms]) => Math.abs(dueInMs) >= 2 * ms) ?? (["second", 1_000] as const);
  const isInFlight = state === "inFlight";
  return (
    <tr>
      <td>
        <span class={STATE_CLASSES[state]}>{isInFlight ? "in flight" : state}</span>
      </td>
      <td>{isInFlight ? "–" : RELATIVE_TIME.format(Math.round(dueInMs / unitMs), unit)}</td>
      <td>
        {deliveries} made, {attemptsLeft - Number(isInFlight)} left
      </td>
      <td title={`${type}: ${preview}`}>
        <code>{preview}</code>
      </td>
    </tr>
  );
}
