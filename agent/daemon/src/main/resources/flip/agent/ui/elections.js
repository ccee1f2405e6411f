// The elections of this server's programs. Paths, ids and values come from any user of the socket.

import { html, useState } from "./lib.js";
import { age, count } from "./format.js";
import { Action, Dialog, Pending, Section, State, Table, usePage, usePaging, useRequest } from "./widgets.js";

const PAGE_SIZE = 8;
/** Shorter waits are packets on their way. */
const MIN_SHOWN_WAIT_MS = 500;

/** Control characters could hide or reorder text. */
const printable = (text) => text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, "\ufffd");

export function Elections() {
  const { status, cluster } = usePage();
  const { paths, path_count } = status.elections;
  if (!cluster.usesElections) return null;
  const showAll = html`<${Action} dialog=${html`<${AllPaths} />`}>Show all ${count(path_count, "path")}<//>`;
  return html`
    <${Section} title="Elections" tools=${path_count > paths.length && showAll}>
      <div class="panel">
        <${Paths} paths=${paths} empty="No program on ${status.server} takes part. Other servers list their own." />
        <${Summary} server=${status.server} ...${status.elections} />
      </div>
    <//>
  `;
}

/** Completes the preview of a drain or a failure, whose plan has only data. */
export function LeaderLoss({ server }) {
  return usePage().cluster.usesElections && html`<p>Programs that lead on ${server} would lose their locks.</p>`;
}

function Summary({ server, socket, coordinator, awaited_ms, wait_reason, locks, candidates, watchers }) {
  const awaited = Object.entries(awaited_ms).filter(([, ms]) => ms >= MIN_SHOWN_WAIT_MS);
  return html`
    <div class="panel-foot">
      ${wait_reason && html`<${State} tone="warn">Nobody is elected here: ${wait_reason.replace("_", " ")}<//>`}
      ${awaited.map(([id, ms]) => html`<${State} tone="warn">${id} is awaited for ${age(ms)}<//>`)}
      <ul class="legend">
        <li>${coordinator ? `Coordinator ${coordinator}` : "No coordinator"}</li>
        <li>${count(locks, "lock")}, ${count(candidates, "candidate")} and ${count(watchers, "watcher")} on ${server}</li>
        <li>${socket ? `Socket ${socket}` : "No socket"}</li>
      </ul>
    </div>
  `;
}

function Paths({ paths, empty }) {
  if (paths.length === 0) return html`<p class="empty" role="status">${empty}</p>`;
  return html`
    <${Table} kind="elections" columns=${["Path", "Leader", "Value", "Token", "Here"]}>
      ${paths.map((path) => html`<${Row} key=${path.path} ...${path} />`)}
    <//>
  `;
}

function Row({ path, leader, locked, candidates }) {
  const value = printable(leader?.value ?? "");
  return html`
    <tr>
      <th scope="row" class="name">${path}</th>
      <td><${Leader} leader=${leader} /></td>
      <td>${value && html`<span class="name value" title=${value}>${value}</span>`}</td>
      <td class="name" data-label="Token">${leader?.token}</td>
      <td data-label="Here">${locked ? "lock" : candidates > 0 ? "waits" : "watches"}</td>
    </tr>
  `;
}

function Leader({ leader }) {
  const { lease } = usePage().status;
  if (!leader) return html`<${State} tone="idle">none known<//>`;
  const where = lease.held ? `on ${leader.server}` : `last known on ${leader.server}`;
  return html`
    <${State} tone=${lease.held ? "good" : "warn"}>
      <bdi>${printable(leader.id)}</bdi> <span class="muted">${where}</span>
    <//>
  `;
}

/** The whole list may have a megabyte, so only a click loads it. */
function AllPaths() {
  const { api } = usePage();
  const [query, setQuery] = useState("");
  const [refreshes, setRefreshes] = useState(0);
  const { answer, error } = useRequest(() => api.get("v1/elections"), [refreshes]);
  const matches = ({ path, leader }) =>
    [path, leader?.id, leader?.server].some((text) => text?.toLowerCase().includes(query.trim().toLowerCase()));
  const [shown, pager] = usePaging(answer?.paths.filter(matches) ?? [], PAGE_SIZE, query);
  return html`
    <${Dialog} title="All paths">
      <div class="heading path-search">
        <input
          type="search"
          aria-label="Search paths"
          placeholder="Search path, id or server"
          onInput=${(event) => setQuery(event.target.value)}
        />
        <button onClick=${() => setRefreshes(refreshes + 1)}>Refresh</button>
      </div>
      ${answer ? html`<${Paths} paths=${shown} empty="Nothing found." />` : html`<${Pending} error=${error} />`}
      ${pager}
    <//>
  `;
}
