// The addresses and jobs: who holds each, who held it, and why.

import { html, useMemo, useState } from "./lib.js";
import { capitalize, count, names, plural } from "./format.js";
import { byDatum } from "./history.js";
import { byResource, search } from "./model.js";
import { OrderButton } from "./orders.js";
import { Axis, Legend, RangeSelect, Timeline, defaultRange } from "./timeline.js";
import { Action, Dialog, Pending, Prose, Section, State, Table, usePage, usePaging, useRequest } from "./widgets.js";

const PAGE_SIZE = 12;
/** The glossary's words for the roles whose names in the API are frozen. */
const ROLES = { home: "preferred", "stand-in": "standby" };

export function Data() {
  const { status, cluster, failovers, timelines, query, setQuery } = usePage();
  const [chosenRange, setRange] = useState();
  const range = chosenRange ?? defaultRange(status.agent.uptime_ms);
  const history = useMemo(() => byDatum(failovers), [failovers]);
  const recorded = useMemo(() => byDatum(timelines), [timelines]);
  const found = search(cluster, query).sort((a, b) => !(a.outage || a.fault) - !(b.outage || b.fault));
  const [shown, pager] = usePaging(found, PAGE_SIZE, query);

  const title = byResource(cluster.data)
    .map(([resource]) => plural(resource))
    .join(" and ");
  const columns = ["Name", "Held by", html`<${Axis} range=${range} />`, html`<span class="unseen">Actions</span>`];
  const tools = html`
    <input
      id="search"
      type="search"
      aria-label="Search"
      placeholder="Search name or server"
      value=${query}
      onInput=${(event) => setQuery(event.target.value)}
    />
    <${RangeSelect} range=${range} onChange=${setRange} />
  `;
  const row = (datum) => html`
    <${Row}
      key=${datum.key}
      datum=${datum}
      periods=${recorded.get(datum.key)?.[0].periods ?? []}
      failovers=${history.get(datum.key) ?? []}
      range=${range}
    />
  `;
  return html`
    <${Section} title=${capitalize(title || "addresses")} tools=${tools}>
      <div class="panel">
        <${Table} kind="data" columns=${columns}>${shown.map(row)}<//>
        ${found.length === 0 && html`<p class="empty" role="status">Nothing found.</p>`}
        <div class="panel-foot"><${Legend} />${pager}</div>
      </div>
    <//>
  `;
}

function Row({ datum, periods, failovers, range }) {
  const move = { command: "move", system: datum.system, datum: datum.id };
  return html`
    <tr>
      <th scope="row"><span class="name">${datum.id}</span> <small>${datum.system}</small></th>
      <td><${Holder} datum=${datum} /><${Lingering} servers=${datum.lingering} /><${Steps} steps=${datum.steps} /></td>
      <td><${Timeline} datum=${datum} periods=${periods} failovers=${failovers} range=${range} /></td>
      <td>
        <div class="actions">
          <${Action} label="Why here? ${datum.id}" dialog=${html`<${Why} datum=${datum} />`}>Why here?<//>
          ${datum.type !== "replicate" && !datum.isDisabled && html`<${OrderButton} command=${move} />`}
        </div>
      </td>
    </tr>
  `;
}

function Holder({ datum: { held, intended, outage, fault, isDisabled } }) {
  if (fault) return html`<${State} tone="bad">${names(held, 2)}, <b>not served</b><//>`;
  if (held.length > 0) return html`<${State} tone="good">${names(held, 2)}<//>`;
  if (isDisabled) return html`<${State} tone="idle">disabled<//>`;
  if (outage?.certain) return html`<${State} tone="bad"><b>no owner</b><//>`;
  if (outage) return html`<${State} tone="warn">unknown<//>`;
  return html`<${State} tone="idle">${intended.length > 0 ? `waiting for ${names(intended, 1)}` : "no owner"}<//>`;
}

/** Former owners that are finishing their connections after a planned move. A count of 0 means "not counted yet". */
function Lingering({ servers = {} }) {
  return Object.entries(servers).map(
    ([server, left]) =>
      html`<div><small>${server} is finishing ${left === 0 ? "its connections" : count(left, "connection")}</small></div>`,
  );
}

/** Only the steps on the server of this page are known. */
function Steps({ steps }) {
  const { status } = usePage();
  return Object.entries(steps).map(
    ([step, state]) => html`<div><small>${step}: ${state === "alive" ? "held" : state} on ${status.server}</small></div>`,
  );
}

function Why({ datum: { system, id } }) {
  const { api, status } = usePage();
  // A wait for a guard or a release ends without a new view.
  const held = status.systems[system]?.data[id]?.held;
  const facts = [id, held, status.epoch, status.quorum.have, status.witness?.state];
  const { answer, error } = useRequest(() => api.get("v1/explain", { system, datum: id }), facts);
  return html`
    <${Dialog} title="Why is ${id} here?">
      ${answer ? html`<${Explanation} ...${answer} />` : html`<${Pending} error=${error} />`}
    <//>
  `;
}

function Explanation({ system, owners, reason, servers, would_move }) {
  const hasRoleCheck = Object.values(usePage().status.servers).some(({ checks }) => checks[system]?.role);
  const roleOf = (role) => (role === "standby" && hasRoleCheck ? "replica" : (ROLES[role] ?? role));
  const [shown, pager] = usePaging(servers, PAGE_SIZE / 2);
  const row = ({ server, role, obstacle }) => html`
    <tr><th scope="row">${server}</th><td class="role">${roleOf(role)}</td><td><${Prose} text=${obstacle || "none"} /></td></tr>
  `;
  return html`
    <p>It is assigned to <b>${names(owners)}</b>: <${Prose} text=${reason} />.</p>
    <${Table} columns=${["Server, by preference", "Role", "Obstacle"]}>${shown.map(row)}<//>
    ${pager}
    ${would_move.map((line) => html`<p>It would move <${Prose} text=${line} />.</p>`)}
  `;
}
