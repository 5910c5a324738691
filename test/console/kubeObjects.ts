import { jobObject } from './world/jobObjects.ts';
import {
  agentObject,
  frameworkObjects,
  quotaObject,
  roleObject,
  windowObjects,
} from './world/otherObjects.ts';
import { reservationObjects } from './world/reservationObjects.ts';
import { revisionObjects } from './world/revisionObjects.ts';
import type { World } from './world/types.ts';

type Fields = { readonly [field: string]: unknown };
interface Stored extends Fields {
  readonly kind: string;
  readonly metadata: Fields & {
    readonly name: string;
    readonly namespace?: string;
    readonly generation: number;
  };
  readonly spec: Fields;
}

interface Asked {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
}
interface Answer {
  readonly status: number;
  readonly body: unknown;
}

const KINDS: { readonly [plural: string]: string } = {
  servicejobs: 'ServiceJob',
  adhocjobs: 'AdhocJob',
  cronjobs: 'CronJob',
};

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** A merge patch, as RFC 7386 has it. */
function merged(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const result: { [field: string]: unknown } = { ...(isObject(target) ? target : {}) };
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else result[name] = merged(result[name], value);
  }
  return result;
}

const refusal = (code: number, message: string): Answer => ({
  status: code,
  body: { kind: 'Status', status: 'Failure', code, message },
});

/** As much of an API server as the pages need: objects that can be read, patched, made and deleted. */
export class KubeObjects {
  readonly #world: World;
  readonly #isForbidden: boolean;
  readonly #stored = new Map<string, Stored | null>();
  #version = 90_000;

  constructor(world: World, isForbidden: boolean) {
    this.#world = world;
    this.#isForbidden = isForbidden;
  }

  answer(asked: Asked, body: unknown): Answer {
    const { method, path, query } = asked;
    if (path.endsWith('selfsubjectaccessreviews'))
      return { status: 201, body: { status: { allowed: !this.#isForbidden } } };
    if (path.startsWith('api/v1/')) return this.#pod(path);
    const parts = path.split('/').slice(3);
    const [, namespace] = parts[0] === 'namespaces' ? parts : [];
    const [plural = '', name, subresource] = namespace === undefined ? parts : parts.slice(2);
    const key = [plural, namespace, name].filter((one) => one !== undefined).join('/');
    if (method === 'POST' && query.has('dryRun')) return { status: 201, body };
    if (method === 'POST')
      return this.#store(`${key}/${(body as Stored).metadata.name}`, body as Stored, 201);
    if (name === undefined) return { status: 200, body: { items: this.#list(plural, query) } };
    const found = this.#find(plural, namespace, name);
    if (found === undefined) return refusal(404, `${plural}.mezzo.dev "${name}" not found`);
    if (method === 'GET') return { status: 200, body: found };
    if (method === 'DELETE') {
      this.#stored.set(key, null);
      return { status: 200, body: { kind: 'Status', status: 'Success' } };
    }
    if (method === 'PUT' && query.has('dryRun')) return { status: 200, body };
    const replicas = (body as { spec?: { replicas?: number } }).spec?.replicas;
    const patch = subresource === 'scale' ? { spec: { instances: replicas } } : body;
    return this.#store(key, merged(found, patch) as Stored, 200);
  }

  #store(key: string, object: Stored, status: number): Answer {
    const generation = (object.metadata.generation ?? 0) + 1;
    this.#version += 1;
    const metadata = { ...object.metadata, generation, resourceVersion: String(this.#version) };
    const stored = { ...object, metadata };
    this.#stored.set(key, stored);
    const row = this.#world.jobs.get(`${object.kind}/${metadata.namespace ?? ''}/${metadata.name}`);
    if (row !== undefined) row.version = metadata.resourceVersion;
    return { status, body: stored };
  }

  #find(plural: string, namespace: string | undefined, name: string): Fields | undefined {
    const stored = this.#stored.get(
      [plural, namespace, name].filter((one) => one !== undefined).join('/'),
    );
    if (stored !== undefined) return stored ?? undefined;
    const job = this.#world.jobs.get(`${KINDS[plural]}/${namespace}/${name}`);
    if (job !== undefined) return jobObject(this.#world, job);
    const agent = plural === 'agents' ? this.#world.agents.get(name) : undefined;
    if (agent !== undefined) return agentObject(this.#world, agent);
    return this.#list(plural, new URLSearchParams()).find(
      (one) => (one as unknown as Stored).metadata.name === name,
    );
  }

  #list(plural: string, query: URLSearchParams): readonly Fields[] {
    const [, role] = (query.get('fieldSelector') ?? '').split('=');
    const roles = [...this.#world.roles.values()].filter(
      (one) => role === undefined || one.role === role,
    );
    const made = [...this.#stored]
      .filter(([key, object]) => key.startsWith(`${plural}/`) && object !== null)
      .flatMap(([, object]) => object ?? []);
    const isLive = (object: Fields): boolean =>
      !this.#stored.has(`${plural}/${(object as unknown as Stored).metadata.name}`);
    const generated =
      plural === 'roles'
        ? roles.map(roleObject)
        : plural === 'quotas'
          ? roles.filter(({ limit }) => Object.keys(limit).length > 0).map(quotaObject)
          : plural === 'maintenancewindows'
            ? windowObjects(this.#world)
            : plural === 'frameworks'
              ? frameworkObjects(this.#world)
              : plural === 'controllerrevisions'
                ? revisionObjects()
                : plural === 'reservations'
                  ? reservationObjects(role)
                  : [];
    return [...made, ...generated.filter(isLive)];
  }

  #pod(path: string): Answer {
    const [, , , namespace = '', , name = ''] = path.split('/');
    const task = this.#world.tasks.get(`${namespace}/${name}`);
    return task === undefined
      ? refusal(404, `pods "${name}" not found`)
      : {
          status: 200,
          body: {
            kind: 'Pod',
            metadata: { name, namespace, uid: `uid-${name}` },
            spec: { containers: [{ name: 'task' }] },
          },
        };
  }
}
