import type { KubeObject } from '../../common/ports/kubeApi.ts';

/** What a reader of an answer relies on: its status, its type, and which fields of which type are in it. */
export interface Answer {
  readonly status: number;
  readonly type: string;
  /** `tasks[].id: string`; names of metrics where the answer is none of JSON. */
  readonly fields: readonly string[];
}

/** By method and path, without the prefix that old clients put before it. */
export type Answers = { readonly [request: string]: Answer };

/** By the program that answers; `master` is the operator in the place of a Mesos master. */
export type AllAnswers = { readonly [program: string]: Answers };

export interface Asked {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  /** Text is a form. */
  readonly body?: object | string;
  /** Distinguishes requests that have the same method and path. */
  readonly variant?: string;
  /** The answer never ends; what comes on it is for others to test. */
  readonly streams?: true;
}

/** Asks one after the other, since some requests need what others wrote. */
export async function ask(
  url: string,
  token: string | undefined,
  requests: readonly Asked[],
): Promise<Answers> {
  const answers: { [request: string]: Answer } = {};
  for (const asked of requests) {
    const response = await send(url, token, asked);
    const { type: call } = (asked.body ?? {}) as { readonly type?: string };
    const name = [asked.method, asked.path.split('?')[0], call, asked.variant].filter(
      (part) => part !== undefined,
    );
    answers[name.join(' ')] = {
      status: response.status,
      type: response.headers.get('content-type') ?? 'none',
      fields: asked.streams === true ? await leave(response) : await fieldsOf(response),
    };
  }
  return answers;
}

export function send(url: string, token: string | undefined, asked: Asked): Promise<Response> {
  const { method, path, body } = asked;
  const isForm = typeof body === 'string';
  return fetch(url + path, {
    method,
    redirect: 'manual',
    headers: {
      'content-type': isForm ? 'application/x-www-form-urlencoded' : 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    ...(body === undefined ? {} : { body: isForm ? body : JSON.stringify(body) }),
  });
}

async function leave(response: Response): Promise<readonly []> {
  await response.body?.cancel();
  return [];
}

async function fieldsOf(response: Response): Promise<readonly string[]> {
  const text = await response.text();
  if (!response.ok) return [];
  const isJson = response.headers.get('content-type')?.startsWith('application/json') === true;
  const found = isJson ? jsonFields(JSON.parse(text)) : metricNames(text);
  return [...new Set(found)].toSorted();
}

/** Paths of all values, with their types. A stored object counts by its kind and its top-level keys. */
export function jsonFields(value: unknown, path = ''): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((one) => jsonFields(one, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  const { kind, metadata } = value as Partial<KubeObject>;
  if (kind !== undefined && metadata?.uid !== undefined)
    return Object.keys(value).map((name) => `${path}: ${kind} with ${name}`);
  return Object.entries(value).flatMap(([name, inner]) =>
    jsonFields(inner, path === '' ? name : `${path}.${name}`),
  );
}

const metricNames = (text: string): readonly string[] =>
  [...text.matchAll(/^# TYPE (\S+ \S+)$/gm)].map(([, name = '']) => name);

/** Its answer has a body only if there is something to say. Every released node agent reads one, or skips it. */
const USAGE_REPORT = 'POST /agent/v1/report';

/** What readers of the released answers miss in today's, one line each. */
export function answerLosses(released: Answers, today: Answers): readonly string[] {
  return Object.entries(released).flatMap(([request, was]) => {
    const is = today[request];
    if (is === undefined) return [`${request}: nobody asked`];
    if (is.status !== was.status) return [`${request}: was ${was.status} and is ${is.status}`];
    const hasGainedBody = request === USAGE_REPORT && was.type === 'none';
    if (is.type !== was.type && !hasGainedBody)
      return [`${request}: was ${was.type} and is ${is.type}`];
    return was.fields
      .filter((field) => !is.fields.includes(field))
      .map((field) => `${request}: there is no ${field}`);
  });
}
