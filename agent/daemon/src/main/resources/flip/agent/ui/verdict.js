// The verdict and the problems.

import { html } from "./lib.js";
import { capitalize, clock, count, number, plural } from "./format.js";
import { abridge, byResource, causesOf } from "./model.js";
import { OrderButton } from "./orders.js";
import { Icon, Prose, Section, usePage, usePaging } from "./widgets.js";

const PAGE_SIZE = 5;
const MAX_EFFECTS = 5;
const TONES = { healthy: "good", degraded: "warn", critical: "bad" };
const SEVERE = ["emergency", "alert", "critical"];
/** The problems whose remedy is `flip failback`, unless that would end the move of what they call `moved`. */
const ENDED_BY_FAILBACK = ["failback_waiting", "excluded", "outdated_settings"];

export function Verdict() {
  const { status, cluster, isLive, error, overdue } = usePage();
  // A green "Healthy" would hide that the next failure is an outage, as it is beside a drained server.
  const isExposed = status.health === "healthy" && status.failures_tolerated === 0;
  const [liveTone, title] = isExposed ? ["info", "Serving"] : [TONES[status.health], capitalize(status.health)];
  const tone = isLive ? liveTone : "idle";
  const loss = error || overdue ? `No contact with the agent on ${status.server}` : `The agent on ${status.server} has stalled`;
  return html`
    <div class="verdict ${tone}">
      <${Icon} tone=${tone} />
      <div role="status">
        <h1>${isLive ? title : "Not live"}</h1>
        <p>${isLive ? summary(status, cluster) : loss}</p>
      </div>
      ${isLive ? html`<${Totals} />` : html`<${LastKnown} />`}
    </div>
  `;
}

function summary({ epoch, quorum, failures_tolerated, problems }, { data, isPaused }) {
  if (epoch === 0) return "The cluster has not formed yet";
  if (quorum.have < quorum.need) return "No quorum";
  const lost = byResource(data.filter((datum) => datum.outage?.certain));
  if (lost.length > 0) {
    const state = problems.some(({ fields }) => fields.partial) ? "not fully held" : "without an owner";
    return `${lost.map(([resource, some]) => count(some.length, resource)).join(" and ")} ${state}`;
  }
  const unserved = byResource(data.filter((datum) => datum.fault));
  if (unserved.length > 0) {
    return `${unserved.map(([resource, some]) => count(some.length, resource)).join(" and ")} not served`;
  }
  if (isPaused) return "Paused: nothing fails over";
  return `Tolerates ${failures_tolerated > 0 ? count(failures_tolerated, "more failure") : "no more failures"}`;
}

function Totals() {
  const { status, cluster } = usePage();
  const { have, need, voters } = status.quorum;
  const up = cluster.servers.filter((it) => it.state === "up" && !it.suspected);
  const total = (label, part, all) => html`
    <div>
      <dt>${label}</dt>
      <dd><b>${part === null ? "?" : number(part)}</b> of ${number(all)}</dd>
    </div>
  `;
  return html`
    <dl class="totals">
      ${byResource(cluster.data).map(([resource, data]) =>
        total(`${capitalize(plural(resource))} held`, heldCount(data), data.length),
      )}
      ${total("Servers up", up.length, cluster.servers.length)}
      ${total(`Votes, ${need} needed`, have, voters)}
    </dl>
  `;
}

function LastKnown() {
  const { status } = usePage();
  return html`
    <p class="last-known">
      This is the last known state, from <b>${clock(status.time)}</b>. The web UI keeps trying to update it.
      The cluster may still be working, so check on another server.
    </p>
  `;
}

export function Problems() {
  const { problems, warnings } = usePage().status;
  const all = [
    ...causesOf(problems).map((it) => ({
      ...it,
      tone: [it, ...it.effects].some(({ severity }) => SEVERE.includes(severity)) ? "bad" : "warn",
    })),
    // Orders have their own section.
    ...warnings.filter((it) => it.code !== "order_in_force").map((it) => ({ ...it, tone: "info" })),
  ];
  const [shown, pager] = usePaging(all, PAGE_SIZE);
  if (all.length === 0) return null;
  return html`
    <${Section} title=${problems.length > 0 ? "Problems" : "Warnings"} tools=${pager}>
      <ul class="panel rows">${shown.map((problem) => html`<${Problem} ...${problem} />`)}</ul>
    <//>
  `;
}

function Problem({ tone, severity, code, message, remedy, fields, effects = [] }) {
  const failback = { command: "failback", system: fields.system };
  const { named, more } = abridge(effects, MAX_EFFECTS);
  return html`
    <li>
      <${Icon} tone=${tone} />
      <div>
        <p><span class="unseen">${severity}: </span><b><${Prose} text=${message} /></b></p>
        ${fields.same_for && html`<p>The same applies to ${fields.same_for}</p>`}
        ${named.map((it) => html`<p>So <${Prose} text=${it.message} /></p>`)}
        ${more > 0 && html`<p>And ${count(more, "more consequence")}</p>`}
        <p class="muted"><${Prose} text=${remedy} /></p>
      </div>
      ${ENDED_BY_FAILBACK.includes(code) && !fields.moved && html`<${OrderButton} command=${failback} />`}
      <span class="problem-code">${code}</span>
    </li>
  `;
}

/** Without a quorum, this server cannot know what the others hold. */
function heldCount(data) {
  const missing = data.filter((it) => it.held.length === 0);
  return missing.some((it) => it.outage?.certain === false) ? null : data.length - missing.length;
}
