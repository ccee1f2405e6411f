// The time line of one datum: a bar for each owner, and a mark for each gap.

import { html } from "./lib.js";
import { Story, isFailure, route } from "./failovers.js";
import { clock } from "./format.js";
import { spansOf } from "./history.js";
import { usePage } from "./widgets.js";

const MINUTE_MS = 60_000;
const RANGES = [
  { label: "minute", ms: MINUTE_MS },
  { label: "5 minutes", ms: 5 * MINUTE_MS },
  { label: "hour", ms: 60 * MINUTE_MS },
  { label: "24 hours", ms: 24 * 60 * MINUTE_MS },
  { label: "7 days", ms: 7 * 24 * 60 * MINUTE_MS },
];

/** Returns the longest range that the agent has mostly seen, up to a day. */
export function defaultRange(uptimeMs) {
  return RANGES.slice(0, -1).findLast(({ ms }) => ms / 2 <= uptimeMs) ?? RANGES[0];
}

export function RangeSelect({ range, onChange }) {
  return html`
    <select aria-label="Range of the timeline" onChange=${(event) => onChange(RANGES[event.target.selectedIndex])}>
      ${RANGES.map((it) => html`<option selected=${it === range}>Last ${it.label}</option>`)}
    </select>
  `;
}

export function Axis({ range }) {
  const { cluster, isLive } = usePage();
  return html`
    <span class="axis">
      <span>${clock(cluster.now - range.ms)}</span>
      <span>${clock(cluster.now - range.ms / 2)}</span>
      <span>${isLive ? "now" : clock(cluster.now)}</span>
    </span>
  `;
}

export function Legend() {
  return html`
    <ul class="legend">
      <li><span class="gap failure" />Downtime after a failure</li>
      <li><span class="gap" />Planned move</li>
      <li><span class="unserved" />Held, but not served</li>
      <li><span class="no-owner" />No owner</li>
      <li><span class="disabled" />Disabled</li>
      <li><span class="unknown" />Unknown to this server</li>
    </ul>
  `;
}

export function Timeline({ datum, periods, failovers, range }) {
  const { cluster, open } = usePage();
  if (datum.type === "replicate") return html`<small>Replicated, so it does not move.</small>`;
  const begin = cluster.now - range.ms;
  const percent = (time) => 100 * Math.max(0, Math.min(1, (time - begin) / range.ms));
  const isVisible = ({ start, end }) => end > begin && start <= end && start < Infinity;

  function draw({ kind, start, end, owner, failover }) {
    const style = { left: `${percent(start)}%`, width: `${percent(end) - percent(start)}%` };
    if (kind === "gap") {
      const label = `${clock(start)}: ${route(failover)}`;
      return html`
        <button
          key=${failover.id}
          class=${isFailure(failover) ? "gap failure" : "gap"}
          style=${style}
          title=${label}
          aria-label=${label}
          onClick=${() => open(html`<${Story} failover=${failover} />`)}
        />
      `;
    }
    if (kind === "unknown") return html`<span class="unknown" style=${style} title="Unknown to this server" />`;
    const [look, label] = {
      held: [cluster.tints.get(owner) ?? "", owner],
      unserved: ["unserved", `${owner}, not served`],
      no_owner: ["no-owner", "No owner"],
      disabled: ["disabled", "Disabled"],
    }[kind];
    return html`<span class="bar ${look}" style=${style} title=${label}><span>${label}</span></span>`;
  }

  const spans = spansOf(periods, failovers);
  return html`<div class="timeline">${spans.filter(isVisible).map(draw)}</div>`;
}
