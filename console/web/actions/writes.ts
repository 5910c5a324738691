import { CHANGE_CAUSE } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { KINDS, type Kind, kubectlKind, kubePath } from '../data/kinds.ts';
import type { Plan, Right, StoredTarget, Target, Write } from './plan.ts';

/** Returns the reason recorded for an object's last change. */
export const causeOf = ({ metadata }: KubeObject): string | undefined =>
  metadata.annotations?.[CHANGE_CAUSE];

export const targetOf = (kind: Target['kind'], object: KubeObject): StoredTarget => ({
  kind,
  namespace: object.metadata.namespace,
  name: object.metadata.name,
  seen: object,
});

export const MESSAGE = 'message';
/**
 * Name of a random value from 0 to 1 that a form draws when it opens. An object named after it is
 * created only once, even if the user submits again after a lost response.
 */
export const NONCE = 'nonce';

/** Quotes a text for a shell. */
export const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

const inNamespace = (namespace: string | undefined): string =>
  namespace === undefined ? '' : ` -n ${namespace}`;

export const rightTo = (
  verb: Right['verb'],
  { kind, namespace, name }: Partial<Target> & { readonly kind: Kind },
  subresource?: string,
): Right => ({
  verb,
  group: KINDS[kind].group,
  resource: KINDS[kind].plural,
  ...(subresource === undefined ? {} : { subresource }),
  namespace,
  name,
});

type WriteParts = Pick<Plan, 'write' | 'object' | 'seen' | 'kubectl'>;

/**
 * Builds a merge patch that stores the reason in the change-cause annotation, replacing the
 * previous reason. kubectl shows this annotation.
 */
export function patched(target: StoredTarget, patch: object, message = ''): WriteParts {
  const cause = message.trim() || null;
  const { metadata } = patch as Partial<KubeObject>;
  const body =
    cause === null && causeOf(target.seen) === undefined
      ? patch
      : {
          ...patch,
          metadata: { annotations: { ...metadata?.annotations, [CHANGE_CAUSE]: cause } },
        };
  const path = kubePath(target);
  return {
    write: { method: 'PATCH', path, body },
    object: path,
    seen: target.seen,
    kubectl: `kubectl${inNamespace(target.namespace)} patch ${kubectlKind(target.kind)} ${target.name} --type=merge -p ${quoted(JSON.stringify(body))}`,
  };
}

export function scaled(target: StoredTarget, replicas: number): WriteParts {
  const path = kubePath(target);
  return {
    write: { method: 'PATCH', path: `${path}/scale`, body: { spec: { replicas } } },
    object: path,
    seen: target.seen,
    kubectl: `kubectl${inNamespace(target.namespace)} scale ${kubectlKind(target.kind)} ${target.name} --replicas=${replicas}`,
  };
}

export function deleted(target: StoredTarget): WriteParts {
  const path = kubePath(target);
  return {
    write: { method: 'DELETE', path },
    object: path,
    seen: target.seen,
    kubectl: `kubectl${inNamespace(target.namespace)} delete ${kubectlKind(target.kind)} ${target.name}`,
  };
}

export function created(target: Target, content: object, message = ''): WriteParts {
  const { kind, namespace, name } = target;
  const { metadata, ...rest } = content as { readonly metadata?: { annotations?: object } };
  const annotations = { ...metadata?.annotations, [CHANGE_CAUSE]: message.trim() };
  const body = {
    apiVersion: API_VERSION,
    kind,
    metadata: {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...metadata,
      ...(message.trim() === '' ? {} : { annotations }),
    },
    ...rest,
  };
  const write: Write = { method: 'POST', path: kubePath({ kind, namespace }), body };
  return {
    write,
    object: kubePath(target),
    kubectl: `printf '%s' ${quoted(JSON.stringify(body))} | kubectl create -f -`,
  };
}
