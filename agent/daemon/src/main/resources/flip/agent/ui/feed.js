// Keeps a copy of the agent's state. Only polls change that copy; an event makes them come sooner.
// So the page also works behind a proxy that holds streams back.

const POLL_PERIOD_MS = 1000;
/** The snapshot may lag behind an event, so polls are faster for one period after it. */
const FAST_POLL_PERIOD_MS = 200;
const HISTORY_PERIOD_MS = 10_000;
/** Older state is not shown as live. */
const MAX_AGE_MS = 2500;

/** Publishes `{status, caller, incidents, failovers, timelines, receivedAt, overdue, error}` upon each change. */
export class Feed {
  #api;
  #listener;
  #state = { incidents: [], failovers: [], timelines: [] };
  #timer;
  #stream;
  #polling = false;
  #polledAt = -Infinity;
  #historyAt = -Infinity;
  #eventAt = -Infinity;

  constructor(api, listener) {
    this.#api = api;
    this.#listener = listener;
    this.#timer = setInterval(() => this.#tick(), FAST_POLL_PERIOD_MS);
    this.#tick();
  }

  close() {
    clearInterval(this.#timer);
    this.#listener = null;
    this.#stream?.abort();
  }

  #publish(changes) {
    this.#state = { ...this.#state, ...changes };
    this.#listener?.(this.#state);
  }

  #tick() {
    // The wall clock goes on while a laptop sleeps. A hidden tab is late because its timers are slow.
    if (!document.hidden && !this.#state.overdue && Date.now() - this.#state.receivedAt > MAX_AGE_MS) {
      this.#publish({ overdue: true });
    }
    // A browser has six connections to a host, for all of its tabs.
    if (document.hidden) this.#stream?.abort();
    const now = performance.now();
    const isDue = now - this.#polledAt >= POLL_PERIOD_MS || now - this.#eventAt < POLL_PERIOD_MS;
    if (isDue && !this.#polling) this.#poll();
  }

  async #poll() {
    this.#polling = true;
    this.#polledAt = performance.now();
    try {
      const status = await this.#api.get("v1/status");
      const changes = { status, receivedAt: Date.now(), overdue: false, error: null };
      const former = this.#state.status;
      if (this.#state.error || status.server !== former?.server || status.agent.pid !== former.agent.pid) {
        // Each agent has its own events and tokens.
        this.#stream?.abort();
        this.#historyAt = -Infinity;
        changes.caller = await this.#api.get("v1/whoami");
      }
      changes.timelines = await this.#api.get("v1/timelines");
      if (this.#eventAt >= this.#historyAt || this.#polledAt - this.#historyAt > HISTORY_PERIOD_MS) {
        this.#historyAt = performance.now();
        changes.incidents = await this.#api.get("v1/incidents");
        changes.failovers = changes.incidents.flatMap((it) => it.failovers).toSorted((a, b) => a.id - b.id);
      }
      this.#publish(changes);
      if (this.#listener && !this.#stream && !document.hidden) this.#follow();
    } catch (error) {
      this.#publish({ error });
    } finally {
      this.#polling = false;
    }
  }

  async #follow() {
    const openedAt = performance.now();
    this.#stream = new AbortController();
    // The stream begins with the next event, so a failover may have come since the last poll.
    this.#historyAt = -Infinity;
    try {
      await this.#api.watchEvents(this.#stream.signal, () => (this.#eventAt = performance.now()));
    } catch (error) {
      console.debug("The event stream ended. The next poll opens another.", error);
    } finally {
      this.#stream = null;
      // The agent may have ended, so ask now. But a stream that is refused must not speed the polls up.
      if (performance.now() - openedAt > POLL_PERIOD_MS) this.#polledAt = -Infinity;
    }
  }
}
