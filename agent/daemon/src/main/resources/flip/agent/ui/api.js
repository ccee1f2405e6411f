// Requests to the agent. Paths are relative, so that a proxy can serve the page under a prefix.

const READ_TIMEOUT_MS = 10_000;
const PROGRESS_PERIOD_MS = 500;

/** Failed request. It has the HTTP `status` only if an answer came. */
export class ApiError extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** Client that sends one token, or none if that is empty. */
export class Api {
  #headers;

  constructor(token) {
    this.#headers = token ? { Authorization: `Bearer ${token}` } : {};
  }

  async get(path, parameters) {
    const url = parameters ? `${path}?${new URLSearchParams(parameters)}` : path;
    const response = await this.#send(url, {}, { signal: AbortSignal.timeout(READ_TIMEOUT_MS) });
    return response.json();
  }

  preview(command) {
    return this.#post({ ...command, dry_run: true });
  }

  /** Gives an order. Yields the progress of a long one, and then the final answer. */
  async *order(command) {
    let answer = await this.#post(command);
    while (answer.operation) {
      yield answer;
      await new Promise((resolve) => setTimeout(resolve, PROGRESS_PERIOD_MS));
      answer = await this.get(`v1/operations/${answer.operation}`);
    }
    yield answer;
  }

  async #post(command) {
    const options = { method: "POST", body: JSON.stringify(command) };
    const response = await this.#send("v1/orders", { "Content-Type": "application/json" }, options);
    return response.json();
  }

  /** Calls the listener for each new event, until the stream ends. EventSource cannot send a token. */
  async watchEvents(signal, listener) {
    const headers = { Accept: "text/event-stream" };
    const response = await this.#send("v1/events", headers, { signal });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const lines = (rest + chunk.value).split("\n");
      rest = lines.pop();
      lines.filter((line) => line.startsWith("data:")).forEach(() => listener());
    }
  }

  async #send(url, headers, options) {
    let response;
    try {
      response = await fetch(url, { ...options, cache: "no-store", headers: { ...this.#headers, ...headers } });
    } catch {
      throw new ApiError("The agent does not answer.");
    }
    if (response.ok) return response;
    const isProblem = response.headers.get("Content-Type")?.includes("problem+json");
    const detail = isProblem ? (await response.json()).detail : `HTTP status ${response.status}`;
    throw new ApiError(detail, response.status);
  }
}
