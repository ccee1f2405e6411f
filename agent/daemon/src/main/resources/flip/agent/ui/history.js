// Derives from failovers and events who held an address or job, and when. No DOM and no requests here.
//
// A period is `{start, end}` in milliseconds. A span is a period with a `kind`:
//
//   held      its `owner` held the address or job
//   unserved  its `owner` held it, but was unfit
//   gap       no server held it, because of its `failover`
//   unknown   this server cannot tell

import { keyOf } from "./model.js";

const isOpen = ({ end }) => end === Infinity;

/** Maps the key of each datum to its failovers, oldest first. */
export function failoversByKey(failovers) {
  const byKey = new Map();
  for (const failover of failovers) {
    for (const key of failover.data.map((datum) => keyOf(failover.system, datum))) {
      if (!byKey.has(key)) byKey.set(key, []);
      byKey.get(key).push(failover);
    }
  }
  return byKey;
}

/** Divides the past of a datum into spans. The failovers are those of this datum. */
export function spansOf(datum, failovers, status, events) {
  const blind = blindPeriods(status, events);
  const byOwner = new Map();
  return plannedSpans(datum, failovers).flatMap((span) => {
    const { kind, owner } = span;
    if (kind !== "held") return span;
    if (!byOwner.has(owner)) {
      byOwner.set(owner, {
        unknown: [...blind, ...silentPeriods(owner, status, events)],
        unfit: unfitPeriods(owner, datum.system, status, events),
      });
    }
    const { unknown, unfit } = byOwner.get(owner);
    const isUnexplained = datum.outage ? !unknown.some(isOpen) : datum.fault && !unfit.some(isOpen);
    // No event tells when this outage began, so all of the owner's time is in doubt.
    if (isOpen(span) && isUnexplained) return { ...span, kind: "unknown" };
    return mark(span, unknown, "unknown").flatMap((it) => (it.kind === "held" ? mark(it, unfit, "unserved") : it));
  });
}

/** Returns the gaps of the failovers, and the owners that the plan had between them. */
function plannedSpans(datum, failovers) {
  const spans = [];
  let start = -Infinity;
  for (const failover of failovers) {
    const released = Date.parse(failover.started_at);
    const acquired = failover.ended_at ? Date.parse(failover.ended_at) : Infinity;
    spans.push({ kind: "held", start, end: released, owner: failover.from[0] });
    spans.push({ kind: "gap", start: released, end: acquired, failover });
    start = acquired;
  }
  const owner = datum.held[0] ?? (failovers.at(-1)?.to ?? datum.intended)[0];
  return [...spans, { kind: owner ? "held" : "unknown", start, end: Infinity, owner }];
}

/** Gives another kind to those parts of a span that lie in one of the periods. The periods may overlap. */
function mark(span, periods, kind) {
  const parts = [];
  let start = span.start;
  for (const period of [...periods].sort((a, b) => a.start - b.start)) {
    const from = Math.max(start, period.start);
    const to = Math.min(span.end, period.end);
    if (from >= to) continue;
    parts.push({ ...span, start, end: from }, { ...span, kind, start: from, end: to });
    start = to;
  }
  return [...parts, { ...span, start }].filter((part) => part.start < part.end);
}

/** Lists the periods in which this agent did not run, had no lease, or of which its journal has no events. */
function blindPeriods(status, events) {
  const startedAt = Date.parse(status.time) - status.agent.uptime_ms;
  const knownSince = Math.max(startedAt, events[0]?.at ?? startedAt);
  const periods = [{ start: -Infinity, end: knownSince }];
  for (const { code, at } of events.filter(({ at }) => at >= knownSince)) {
    const last = periods.at(-1);
    if (code === "lease_held") last.end = at;
    if (["lease_lost", "lease_ended"].includes(code) && !isOpen(last)) periods.push({ start: at, end: Infinity });
  }
  // An agent that starts without a quorum has no lease, and no event says so.
  if (!status.lease.held) periods.at(-1).end = Infinity;
  return periods;
}

/** Lists the periods in which a server did not answer. */
function silentPeriods(server, status, events) {
  return periodsOf(
    events.filter(({ fields }) => fields.server === server),
    ({ code, at, fields }) => (code === "server_suspected" ? at - fields.silent_ms : undefined),
    ["server_answers", "server_up"],
    status.servers[server]?.suspected,
  );
}

/** Lists the periods in which a server was unfit for a system. */
function unfitPeriods(server, system, status, events) {
  return periodsOf(
    events.filter(({ fields }) => fields.server === server && (fields.system ?? system) === system),
    ({ code, at }) => (code === "server_unfit" ? at : undefined),
    ["server_fit", "server_up"],
    status.servers[server]?.checks[system]?.out_of_service,
  );
}

/**
 * Pairs the events that begin a period with those that end it. `startOf` returns the start that an event tells, if any.
 * The last period stays open only if it `lasts` by the status, because not each end has an event.
 */
function periodsOf(events, startOf, endCodes, lasts) {
  const periods = [];
  let start;
  for (const event of events) {
    start ??= startOf(event);
    if (start !== undefined && endCodes.includes(event.code)) {
      periods.push({ start, end: event.at });
      start = undefined;
    }
  }
  return start !== undefined && lasts ? [...periods, { start, end: Infinity }] : periods;
}
