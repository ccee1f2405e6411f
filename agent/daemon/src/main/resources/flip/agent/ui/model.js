// Turns the agent's answers into what the page shows. No DOM and no requests here.

import { byName } from "./format.js";

/** Number of the classes `tint-N` in style.css. With more servers, a tint would name none of them. */
const TINTS = 6;

export const keyOf = (system, datum) => `${system}/${datum}`;

/** Returns the first step of a server's drain, while that is still running. */
export const firstDrainStep = (orders, server) => orders.find((it) => it.kind === "drain_step" && it.server === server);

/** Lists the servers and data of a status, sorted by name. */
export function clusterOf(status) {
  const outages = new Map(status.outages.map((it) => [keyOf(it.system, it.datum), it]));
  const disabled = new Set(status.orders.filter((it) => it.kind === "disable").map((it) => keyOf(it.system, it.group)));
  const data = Object.entries(status.systems)
    .flatMap(([system, { type, resource, data }]) =>
      Object.entries(data).map(([id, datum]) => {
        const key = keyOf(system, id);
        const isDisabled = disabled.has(keyOf(system, datum.group));
        return { ...datum, id, key, system, type, resource, isDisabled, outage: outages.get(key) };
      }),
    )
    .sort((a, b) => byName(a.key, b.key));
  const servers = Object.keys(status.servers)
    .sort((a, b) => status.servers[a].arbiter - status.servers[b].arbiter || byName(a, b))
    .map((id) => ({
      ...status.servers[id],
      id,
      isSelf: id === status.server,
      isDrained: status.orders.some((order) => ["drain", "reboot"].includes(order.kind) && order.server === id),
      hasProblem: status.problems.some((problem) => problem.fields.server === id),
      awaited: data.filter((datum) => datum.intended.includes(id) && !datum.held.includes(id)),
      data: data.filter((datum) => datum.held.includes(id)),
    }));
  const hasSystems = Object.keys(status.systems).length > 0;
  return {
    data,
    servers,
    tints: new Map(servers.map(({ id }, index) => [id, `tint-${servers.length > TINTS ? 0 : index}`])),
    hasSystems,
    // A cluster without systems has no other use.
    usesElections: status.elections.path_count > 0 || status.elections.cluster_lock_count > 0 || !hasSystems,
    isPaused: status.orders.some((order) => order.kind === "pause"),
    isStalled: status.problems.some((problem) => problem.code === "node_stalled"),
    now: Date.parse(status.time) + status.age_ms,
  };
}

/** Lists the problems that neither follow from another nor repeat one, each with its `effects`. */
export function causesOf(problems) {
  const causes = [];
  for (const problem of problems.filter(({ fields }) => !fields.repeated)) {
    if (problem.fields.effect_of) causes.at(-1).effects.push(problem);
    else causes.push({ ...problem, effects: [] });
  }
  return causes;
}

/** Returns the effects to name, and the number of the others, including those that the agent has only counted. */
export function abridge(effects, max) {
  const named = effects.filter(({ fields }) => !fields.omitted).slice(0, max);
  const total = effects.reduce((sum, { fields }) => sum + Number(fields.omitted ?? 1), 0);
  return { named, more: total - named.length };
}

/** Returns the noun for a resource. The page calls everything but an address a job. */
export const nounOf = (resource) => (resource === "address" ? resource : "job");

/** Splits data by what they are: `[["address", [...]], ["job", [...]]]`. */
export function byResource(data) {
  return ["address", "job"]
    .map((noun) => [noun, data.filter((datum) => nounOf(datum.resource) === noun)])
    .filter(([, some]) => some.length > 0);
}

/** Sums a server up in a tone and one of the five words of `flip status`. */
export function conditionOf(server) {
  if (server.state !== "up") {
    if (server.reached && server.state !== "down") return ["warn", "joining"];
    return ["bad", server.state === "unknown" ? "unreachable" : "down"];
  }
  if (server.suspected) return ["warn", "unreachable"];
  if (server.isDrained) return ["idle", "drained"];
  return [server.hasProblem ? "warn" : "good", "up"];
}

/** Keeps the data that match each word. The whole name of a server finds only the data that this server holds. */
export function search({ data, servers }, query) {
  let found = data;
  for (const word of query.toLowerCase().split(/\s+/)) {
    const server = servers.find(({ id }) => id.toLowerCase() === word);
    found = found.filter(({ key, group, held }) =>
      server ? held.includes(server.id) : `${key} ${group} ${held}`.toLowerCase().includes(word),
    );
  }
  return found;
}
