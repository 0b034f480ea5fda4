// Calls the admin API of a node, and keeps the tokens for as long as the tab is open.
import {load, store} from './dom.js';

const READ_TIMEOUT_MS = 3000;

/** A request that failed. The status is 0 if the node did not answer. */
export class ApiError extends Error {
  constructor(status, message, isFromMember = false) {
    super(message);
    this.status = status;
    /** Whether the member that was meant has answered, and not a relay or a proxy in front of it. */
    this.isFromMember = isFromMember;
  }
}

/** The tokens are separate, so that a mistyped admin token cannot interrupt the polling. */
export const tokens = {read: load('token.read'), admin: load('token.admin')};

export function setToken(kind, token) {
  tokens[kind] = token;
  store(`token.${kind}`, token);
}

/** Returns the status and the JSON body of a successful response, or throws an ApiError. */
export async function request(method, url, token, timeoutMs, json) {
  if (token && !/^[ -~]+$/.test(token)) {
    // fetch() would fail in the same way as for a node that is down.
    throw new ApiError(401, 'the token has characters that HTTP does not allow');
  }
  let response;
  let text;
  try {
    response = await fetch(url, {
      method,
      headers: {...(token && {Authorization: `Bearer ${token}`}), ...(json && {'Content-Type': 'application/json'})},
      body: JSON.stringify(json),
      redirect: 'error',
      signal: AbortSignal.timeout(timeoutMs),
    });
    text = await response.text();
  } catch (error) {
    const isLate = error.name === 'TimeoutError' || error.name === 'AbortError';
    throw new ApiError(0, isLate ? `no answer within ${timeoutMs / 1000} s` : 'no connection');
  }
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    throw new ApiError(response.status, `HTTP ${response.status} without a JSON body`);
  }
  if (!response.ok) {
    const isFromMember = !/\/relay\/\d+\/v1\//.test(url) || response.headers.has('Synod-Member');
    throw new ApiError(response.status, String(body?.error ?? `HTTP ${response.status}`), isFromMember);
  }
  return {status: response.status, body};
}

/** Reads a resource of the admin API whose root is `base`. */
export async function read(base, path) {
  const token = tokens.read;
  try {
    return (await request('GET', `${base}v1/${path}`, token, READ_TIMEOUT_MS)).body;
  } catch (error) {
    // On a slow link, the refusal of a former token must not count against the new one.
    if (error.status === 401 && token !== tokens.read) {
      return read(base, path);
    }
    throw error;
  }
}
