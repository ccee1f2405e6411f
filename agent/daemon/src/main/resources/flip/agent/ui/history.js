// Combines what the agent has recorded of an address or job with its failovers. No DOM and no requests here.
//
// A span is `{kind, start, end}`, with times in milliseconds. Its kind is one of:
//
//   held      its `owner` held the address or job
//   unserved  its `owner` held it, but was unhealthy or did not answer
//   no_owner  no server held it
//   disabled  an operator had disabled it
//   unknown   this server cannot tell
//   gap       no server held it, because of its `failover`

import { keyOf } from "./model.js";

/** The agent samples its status once a second, and hears of an arrival with the next ping. */
const MAX_LAG_MS = 2000;

/** Maps the key of each datum to those of the failovers or timelines that name it, in their order. */
export function byDatum(records) {
  const byKey = new Map();
  for (const record of records) {
    for (const key of record.data.map((datum) => keyOf(record.system, datum))) {
      if (!byKey.has(key)) byKey.set(key, []);
      byKey.get(key).push(record);
    }
  }
  return byKey;
}

/** Divides the past of a datum into spans. Its failovers know their times better than the samples, so they prevail. */
export function spansOf(periods, failovers) {
  const changes = [
    { kind: "unknown", start: -Infinity },
    ...periods.map(({ since, state, server }) => ({ kind: state, start: Date.parse(since), owner: server })),
  ];
  let spans = changes.map((change, index) => ({ ...change, end: changes[index + 1]?.start ?? Infinity }));
  const gaps = failovers.map((failover) => ({
    kind: "gap",
    start: Date.parse(failover.started_at),
    end: failover.ended_at ? Date.parse(failover.ended_at) : Infinity,
    failover,
  }));
  for (const { end, failover } of gaps.filter(({ failover }) => failover.gap_ms !== null)) {
    const arrival = spans.find(
      (it) => it.kind === "held" && it.owner === failover.to[0] && it.start >= end && it.start < end + MAX_LAG_MS,
    );
    if (arrival) spans = cover(spans, { ...arrival, start: end });
  }
  return gaps.reduce(cover, spans);
}

/** Lays a span over the others. A gap is never covered, because it is the way to the story of its failover. */
function cover(spans, top) {
  const uncovered = (span) =>
    [
      { ...span, end: Math.min(span.end, top.start) },
      { ...span, start: Math.max(span.start, top.end) },
    ].filter(({ start, end }) => start < end);
  const rest = spans.flatMap((span) => (span.kind === "gap" ? span : uncovered(span)));
  return [...rest, top].sort((a, b) => a.start - b.start);
}
