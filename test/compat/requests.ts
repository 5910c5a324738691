export interface Asked {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  /** Text is a form. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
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
      ...asked.headers,
    },
    ...(body === undefined ? {} : { body: isForm ? body : JSON.stringify(body) }),
  });
}

const post = (path: string, body: object): Asked => ({ method: 'POST', path, body });

/** A stored framework subscribes again: with its id, or without one if it was applied. */
export function resubscription(
  id: string | undefined,
  info: object,
  suppressed?: readonly string[],
): Asked {
  const value = id === undefined ? undefined : { value: id };
  return post('/api/v1/scheduler', {
    type: 'SUBSCRIBE',
    framework_id: value,
    subscribe: {
      framework_info: { id: value, user: 'nobody', failover_timeout: 604_800, ...info },
      suppressed_roles: suppressed,
    },
  });
}

/** A node agent's report of the usage of one Pod. */
export const usageReport = (node: string, uid: string, atMs: number): Asked =>
  post('/agent/v1/report', {
    node,
    atMs,
    nodeUsage: { cpuMillis: 1, memoryBytes: 1 },
    pods: [{ uid, cpuMillis: 50, memoryBytes: 1_048_576 }],
  });
