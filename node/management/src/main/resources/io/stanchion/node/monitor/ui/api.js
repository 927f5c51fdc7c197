// Requests to this node, and who makes them.

let authorization = '';

/** A request that was refused, with a sentence that says why. */
export class Refusal extends Error {
  constructor(status, answer) {
    super(answer.error ?? `the node has answered with status ${status}`);
    this.status = status;
    this.kind = answer.kind ?? '';
  }

  /** A refusal by the console itself. */
  static of(error, status = 400) {
    return new Refusal(status, {error});
  }
}

function send(word, options) {
  return request(`api/${word}`, options);
}

async function request(path, options) {
  let response;
  let answer;
  try {
    response = await fetch(path, {credentials: 'omit', cache: 'no-store', redirect: 'error', ...options});
    answer = await response.json();
  } catch {
    const problem = response && !response.ok ? `the node has answered with status ${response.status}` : 'the node does not answer';
    const doubt = options.method === 'POST' ? '; it may have been done, so look before you repeat it' : '';
    throw new Refusal(response?.status ?? 0, {error: problem + doubt});
  }
  if (!response.ok) {
    throw new Refusal(response.status, answer);
  }
  return answer;
}

/** Asks for names and figures, which needs no login. */
export function ask(word, parameters = {}) {
  return send(`${word}?${new URLSearchParams(parameters)}`, {signal: AbortSignal.timeout(30_000)});
}

/** Asks for the state of the streaming server, which a standby has too. */
export function askServer() {
  return request('streaming/serverz', {signal: AbortSignal.timeout(30_000)});
}

/** Asks for a page of nats-server, such as `varz`. */
export function askPage(path) {
  return request(path, {signal: AbortSignal.timeout(30_000)});
}

/** Asks for what only operators may see. */
export function look(word, parameters = {}) {
  return send(`${word}?${new URLSearchParams(parameters)}`, {headers: identity(), signal: AbortSignal.timeout(60_000)});
}

export function change(word, parameters) {
  return send(word, {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...identity()},
    body: JSON.stringify(parameters)
  });
}

function identity() {
  return authorization ? {Authorization: authorization} : {};
}

/**
 * Logs in for as long as this page is open. The password stays in the memory of the page: the browser does not keep it, and does not send it
 * for other pages.
 */
export async function logIn(user, password) {
  const before = authorization;
  const bytes = new TextEncoder().encode(`${user}:${password}`);
  authorization = `Basic ${btoa(String.fromCharCode(...bytes))}`;
  try {
    return await look('whoami');
  } catch (refusal) {
    authorization = before;
    throw refusal;
  }
}

export function logOut() {
  authorization = '';
}
