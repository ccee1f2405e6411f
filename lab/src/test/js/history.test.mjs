// Tests of the page's time line. PageModulesTest runs them beside a copy of the page's modules.

import assert from "node:assert/strict";
import { test } from "node:test";
import { spansOf } from "./history.js";

const NOW = 100;
const iso = (second) => new Date(second * 1000).toISOString();
const period = (second, state, server = "") => ({ since: iso(second), state, server });
const toWeb2 = (start, end, gap_ms) => ({ to: ["web2"], started_at: iso(start), ended_at: end && iso(end), gap_ms });
const ON_WEB1 = period(20, "held", "web1");

/** Returns each span as its kind, its owner and its last second. */
function timeline(periods, failovers = []) {
  return spansOf(periods, failovers).map(({ kind, owner, end }) =>
    [kind, owner, "until", Math.min(NOW, end / 1000)].filter(Boolean).join(" "),
  );
}

test("nothing is known before the first period", () => {
  assert.deepEqual(timeline([]), ["unknown until 100"]);
  assert.deepEqual(timeline([ON_WEB1]), ["unknown until 20", "held web1 until 100"]);
});

test("a failover is a gap between two owners, although the samples lag behind it", () => {
  const periods = [ON_WEB1, period(51, "unknown"), period(53, "held", "web2")];

  assert.deepEqual(timeline(periods, [toWeb2(50, 52, 2000)]), [
    "unknown until 20",
    "held web1 until 50",
    "gap until 52",
    "held web2 until 100",
  ]);
});

test("a failover that has not ended reaches the present", () => {
  assert.deepEqual(timeline([ON_WEB1, period(51, "no_owner")], [toWeb2(50, null, null)]), [
    "unknown until 20",
    "held web1 until 50",
    "gap until 100",
  ]);
});

test("the target of a failover that was given up has held nothing", () => {
  const periods = [ON_WEB1, period(51, "no_owner"), period(70, "disabled"), period(90, "held", "web2")];

  assert.deepEqual(timeline(periods, [toWeb2(50, 52, null)]), [
    "unknown until 20",
    "held web1 until 50",
    "gap until 52",
    "no_owner until 70",
    "disabled until 90",
    "held web2 until 100",
  ]);
});

test("a job that fails right after its arrival is not shown as held", () => {
  assert.deepEqual(timeline([ON_WEB1, period(51, "no_owner")], [toWeb2(50, 52, 2000)]), [
    "unknown until 20",
    "held web1 until 50",
    "gap until 52",
    "no_owner until 100",
  ]);
});
