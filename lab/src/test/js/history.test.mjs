// Tests of the page's time line. PageHistoryTest runs them beside a copy of the page's modules.

import assert from "node:assert/strict";
import { test } from "node:test";
import { spansOf } from "./history.js";

const NOW = 100;
const STARTED = 10;
const iso = (second) => new Date(second * 1000).toISOString();
const event = (second, code, fields = {}) => ({ at: second * 1000, code, fields });
const BOOT = [event(STARTED, "agent_started"), event(20, "lease_held")];
const OF_WEB1 = { server: "web1", system: "ip" };

/** Returns web2's time line of an address of web1. Each span is its last second, its kind and its owner. */
function timeline({ events, datum, failovers = [], leased = true, suspected = false, unfit = false }) {
  const status = {
    time: iso(NOW),
    agent: { uptime_ms: (NOW - STARTED) * 1000 },
    lease: { held: leased },
    servers: { web1: { suspected, checks: { ip: { out_of_service: unfit } } } },
  };
  const address = { system: "ip", held: ["web1"], intended: ["web1"], fault: "", ...datum };
  return spansOf(address, failovers, status, events)
    .map(({ end, kind, owner }) => [Math.min(NOW, end / 1000), kind === "unknown" || !owner ? kind : `${kind} ${owner}`])
    .filter(([, what], index, all) => what !== all[index + 1]?.[1])
    .map(([end, what]) => `${what} until ${end}`);
}

test("a failover is a gap between two owners", () => {
  const failovers = [{ from: ["web1"], to: ["web2"], started_at: iso(50), ended_at: iso(52) }];
  const events = [...BOOT, event(51, "server_suspected", { server: "web1", silent_ms: "1000" })];

  assert.deepEqual(timeline({ events, failovers, suspected: true, datum: { held: ["web2"] } }), [
    "unknown until 20",
    "held web1 until 50",
    "gap until 52",
    "held web2 until 100",
  ]);
});

test("an agent that starts without a quorum knows no owner", () => {
  const events = [event(2, "lease_held"), event(STARTED, "agent_started")];
  const datum = { held: [], outage: { certain: false } };

  assert.deepEqual(timeline({ events, datum, leased: false }), ["unknown until 100"]);
});

test("the owner is unknown from its last answer until the lease is back", () => {
  const events = [
    ...BOOT,
    event(53, "lease_lost"),
    event(53, "server_suspected", { server: "web1", silent_ms: "3000" }),
    event(70, "server_answers", { server: "web1" }),
    event(71, "lease_held"),
  ];

  assert.deepEqual(timeline({ events }), [
    "unknown until 20",
    "held web1 until 50",
    "unknown until 71",
    "held web1 until 100",
  ]);
});

test("an unfit owner does not serve", () => {
  const events = [...BOOT, event(50, "server_unfit", OF_WEB1)];

  assert.deepEqual(timeline({ events, unfit: true, datum: { fault: "unfit" } }), [
    "unknown until 20",
    "held web1 until 50",
    "unserved web1 until 100",
  ]);
});

test("only the system of the address counts for the fitness of its owner", () => {
  const events = [
    ...BOOT,
    event(30, "server_unfit", { server: "web1", system: "backup" }),
    event(50, "server_unfit", OF_WEB1),
    event(55, "server_fit", { server: "web1", system: "backup" }),
    event(60, "server_fit", OF_WEB1),
  ];

  assert.deepEqual(timeline({ events }), [
    "unknown until 20",
    "held web1 until 50",
    "unserved web1 until 60",
    "held web1 until 100",
  ]);
});

test("an outage without an event has no known beginning", () => {
  assert.deepEqual(timeline({ events: BOOT, datum: { fault: "no_answer" } }), ["unknown until 100"]);
  assert.deepEqual(timeline({ events: BOOT, datum: { held: [], outage: { certain: true } } }), ["unknown until 100"]);
});

test("the time before the oldest event of the journal is unknown", () => {
  assert.deepEqual(timeline({ events: [event(60, "script_ran")] }), ["unknown until 60", "held web1 until 100"]);
});
