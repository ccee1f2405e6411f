// The list of incidents, the failovers of one incident, and the story of one failover.

import { html } from "./lib.js";
import { nounOf } from "./model.js";
import { byName, clock, count, duration, names } from "./format.js";
import { Dialog, Note, Prose, Section, State, Table, usePage, usePaging } from "./widgets.js";

const PAGE_SIZE = 5;
const MOVES_PAGE_SIZE = 10;
const MAX_NAMES = 20;
const UNITS = [
  [1000, 1],
  [60_000, 10],
  [3_600_000, 1000],
  [86_400_000, 60_000],
  [Infinity, 3_600_000],
];
const STEPS = {
  last_served: (server) => `${server} was last seen working`,
  last_heard: (server) => `${server} was last heard from`,
  suspected: (server) => `${server} was suspected`,
  agreed: () => "The cluster decided",
  fenced: (server) => `${server} was fenced`,
  released: (server) => `Released by ${server}`,
  acquired: (server) => `Acquired by ${server}`,
};

export const isFailure = ({ cause }) =>
  ["server_down", "agent_failed", "lease_lost", "unhealthy", "datum_failed"].includes(cause);

export const route = ({ from, to }) =>
  from[0] === to[0] ? `back to ${names(to)}` : `from ${names(from)} to ${names(to)}`;

function subject(failover, status) {
  if (failover.count === 1) return failover.data[0];
  return count(failover.count, nounOf(status.systems[failover.system]?.resource));
}

function gap({ ended_at, gap_ms, upper_bound }) {
  if (!ended_at) return "ongoing";
  if (gap_ms === null) return "unknown to this server";
  if (!upper_bound) return `about ${duration(gap_ms)}`;
  // `duration` may round down, so an upper bound is first rounded up to the smallest unit that it shows.
  const [, unit] = UNITS.find(([below]) => gap_ms < below);
  return `up to ${duration(Math.ceil(gap_ms / unit) * unit)}`;
}

const COLUMNS = ["When", "What moved", "Cause", "Downtime"];

export function Failovers() {
  const [shown, pager] = usePaging(usePage().incidents.toReversed(), PAGE_SIZE);
  const row = (incident) => {
    const [first] = incident.failovers;
    return incident.failovers.length === 1
      ? html`<${FailoverRow} key=${first.id} failover=${first} />`
      : html`<${IncidentRow} key=${first.id} incident=${incident} />`;
  };
  const table = html`<${Table} kind="failovers" columns=${COLUMNS}>${shown.map(row)}<//>`;
  return html`
    <${Section} title="Failovers and moves" tools=${pager}>
      <div class="panel">${shown.length > 0 ? table : html`<p class="empty">This server has not seen a failover or a move yet.</p>`}</div>
    <//>
  `;
}

function Row({ first, what, where, cause, downtime, dialog }) {
  const { open } = usePage();
  return html`
    <tr>
      <th scope="row"><button class="link" onClick=${() => open(dialog)}>${clock(first.started_at)}</button></th>
      <td><b>${what}</b> ${where}</td>
      <td><${State} tone=${isFailure(first) ? "warn" : "info"}><${Prose} text=${cause} /><//></td>
      <td>${downtime}</td>
    </tr>
  `;
}

function FailoverRow({ failover }) {
  return html`
    <${Row} first=${failover} what=${subject(failover, usePage().status)} where=${route(failover)} cause=${failover.reason}
      downtime=${gap(failover)} dialog=${html`<${Story} failover=${failover} />`} />
  `;
}

function IncidentRow({ incident }) {
  const { failovers, affected, cause, slowest_id } = incident;
  const servers = (side) => names([...new Set(failovers.flatMap((it) => it[side]))].sort(byName));
  return html`
    <${Row} first=${failovers[0]} what=${affected} where="from ${servers("from")} to ${servers("to")}" cause=${cause}
      downtime=${gap(failovers.find(({ id }) => id === slowest_id))} dialog=${html`<${Moves} incident=${incident} />`} />
  `;
}

function Moves({ incident: opened }) {
  // An incident that is under way gets more moves.
  const isOpened = ({ failovers }) => failovers.some(({ id }) => id === opened.failovers[0].id);
  const { affected, failovers } = usePage().incidents.find(isOpened) ?? opened;
  const [shown, pager] = usePaging(failovers, MOVES_PAGE_SIZE);
  return html`
    <${Dialog} title="The moves of ${affected}">
      <${Table} kind="failovers" columns=${COLUMNS}>
        ${shown.map((failover) => html`<${FailoverRow} key=${failover.id} failover=${failover} />`)}
      <//>
      ${pager}
    <//>
  `;
}

export function Story({ failover: opened }) {
  const { status, failovers } = usePage();
  // A failover that is under way gets more steps.
  const failover = (!opened.ended_at && failovers.find(({ id }) => id === opened.id)) || opened;
  const { steps, advice } = failover;
  const row = ({ step, time, server, estimated }) => html`
    <li>
      <span class="muted">+${duration(Date.parse(time) - Date.parse(steps[0].time))}</span>
      <span>${STEPS[step]?.(server) ?? step} ${estimated && html`<small>estimated</small>`}</span>
    </li>
  `;
  return html`
    <${Dialog} title="${subject(failover, status)} ${route(failover)}">
      <dl class="facts">
        <dt>When</dt>
        <dd>${clock(failover.started_at)}</dd>
        <dt>Cause</dt>
        <dd><span><${Prose} text=${failover.reason} /></span></dd>
        <dt>Downtime</dt>
        <dd><b>${gap(failover)}</b></dd>
        <dt>System ${failover.system}</dt>
        <dd>${names(failover.data, MAX_NAMES)}</dd>
      </dl>
      <ol class="steps">${steps.map(row)}</ol>
      ${advice && html`<${Note} tone="info" text=${advice} />`}
    <//>
  `;
}
