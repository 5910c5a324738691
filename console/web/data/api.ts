import { signal } from '@preact/signals';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { KUBE_PREFIX, type Refusal, type Session, type SessionRequest } from '../../wire.ts';
import { BASE } from '../route/route.ts';
import { refusalText } from './refusalText.ts';

/** The current session: undefined until it is known, null if no user is logged in. */
export const session = signal<Session | null | undefined>(undefined);
/** Error message if the session is unknown or a login link failed. */
export const loginFault = signal('');

const RETRY_MS = 3_000;

/**
 * Number of logins on this page. A 401 for a request from before the latest one ends no session.
 */
let logins = 0;

/** An error response, with the server's message. */
export class ApiError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.name = 'ApiError';
    this.status = status;
  }
}

interface KubeStatus {
  readonly message?: string;
}

async function refusalOf(response: Response): Promise<ApiError> {
  const body = (await response.json().catch(() => ({}))) as Partial<Refusal> & KubeStatus;
  const text = body.error ?? body.message ?? `the console answered ${response.status}; try again`;
  return new ApiError(response.status, refusalText(text));
}

export interface Call {
  readonly method?: string;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly signal?: AbortSignal;
}

/**
 * Sends a request and returns the successful response. `path` is relative to `/console/`. Errors:
 * `ApiError`, with status 0 if there was no response.
 */
export async function ask(path: string, options: Call = {}): Promise<Response> {
  const { method = 'GET', body, contentType = 'application/json', signal: stop } = options;
  const loginsBefore = logins;
  const response = await fetch(`${BASE}${path}`, {
    method,
    credentials: 'same-origin',
    ...(stop === undefined ? {} : { signal: stop }),
    ...(body === undefined
      ? {}
      : { body: JSON.stringify(body), headers: { 'content-type': contentType } }),
  }).catch((error: unknown) => {
    if (stop?.aborted === true) throw error;
    throw new ApiError(
      0,
      'the console does not answer; it may be restarting, or your network may be down',
    );
  });
  const isLogin = path === 'api/session' && method === 'POST';
  if (response.status === 401 && !isLogin && logins === loginsBefore) session.value = null;
  if (!response.ok) throw await refusalOf(response);
  return response;
}

/** Like `ask`, but returns the parsed JSON body. */
export async function call<T>(path: string, options?: Call): Promise<T> {
  const response = await ask(path, options);
  return (response.status === 204 ? undefined : await response.json()) as T;
}

/** Calls the API server as the logged-in user. */
export const callKube = <T = KubeObject>(path: string, options?: Call): Promise<T> =>
  call<T>(`${KUBE_PREFIX}${path}`, options);

/**
 * Reads the current session. If the request fails, a known session is kept; otherwise the request
 * is retried until the server responds.
 */
export async function findSession(): Promise<void> {
  try {
    enter(await call<Session>('api/session'));
  } catch (error) {
    if (session.peek() === undefined) {
      loginFault.value = errorMessage(error);
      setTimeout(() => void findSession(), RETRY_MS);
      return;
    }
  }
  loginFault.value = '';
}

let lastUser: string | undefined;

/** Empties the page first, because the reload takes time, and an open form could prevent it. */
function forgetAll(): void {
  document.body.replaceChildren();
  location.reload();
}

/** Another user must not see the loaded data, or what was typed. */
function enter(who: Session): void {
  if ((lastUser ??= who.user) === who.user) session.value = who;
  else forgetAll();
}

/** All tabs of a browser share one login. The message also reaches the tab that sends it. */
const TABS = 'mezzo.session';
function tellTabs(news: 'in' | 'out'): void {
  const tabs = new BroadcastChannel(TABS);
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- A channel has no target.
  tabs.postMessage(news);
  tabs.close();
}

/** Keeps this tab in step with the session, which may end while the tab is hidden or left. */
export function followSession(): void {
  new BroadcastChannel(TABS).addEventListener('message', ({ data }) =>
    data === 'out' ? forgetAll() : void findSession(),
  );
  addEventListener('pageshow', ({ persisted }) => persisted && forgetAll());
  document.addEventListener('visibilitychange', () => document.hidden || void findSession());
}

export async function logIn(request: SessionRequest): Promise<void> {
  const who = await call<Session>('api/session', { method: 'POST', body: request });
  logins += 1;
  loginFault.value = '';
  enter(who);
  tellTabs('in');
}

/**
 * Logs in with the one-time code from a local cluster's login link, and removes the code from the
 * URL.
 */
export async function logInByLink(): Promise<void> {
  const code = new URLSearchParams(location.hash.slice(1)).get('code');
  if (code === null) return findSession();
  history.replaceState(null, '', `${location.pathname}${location.search}`);
  await logIn({ code }).catch(async (error: unknown) => {
    await findSession();
    if (!session.peek()) loginFault.value = errorMessage(error);
  });
}

export async function logOut(): Promise<void> {
  await call('api/session', { method: 'DELETE' });
  tellTabs('out');
}
