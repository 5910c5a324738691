import { z } from 'zod';
import { parseKey } from '../../../common/model/keys.ts';
import { Refused } from '../http/reply.ts';
import { type Cluster, type Identity, OBJECT_NAME as NAME } from '../kube/cluster.ts';
import { may } from '../kube/reviews.ts';

/** The fields of a request that name a container. */
export const ExecTarget = z.strictObject({
  pod: z.string().regex(new RegExp(`^${NAME}/${NAME}$`), 'must be NAMESPACE/NAME'),
  container: z
    .string()
    .regex(new RegExp(`^${NAME}$`))
    .optional(),
});

/** Throws `Refused` unless this console and this user may run commands in the Pod. */
export async function requireExec(
  { cluster, allowsActions }: { readonly cluster: Cluster; readonly allowsActions: boolean },
  identity: Identity,
  pod: string,
): Promise<void> {
  if (!allowsActions)
    throw new Refused(
      403,
      'this console was started with --read-only, so it runs nothing in tasks; use mezzo task or kubectl',
    );
  const { namespace, name } = parseKey(pod);
  const attributes = { group: '', resource: 'pods', subresource: 'exec', namespace, name };
  // Check `create` here: older API servers check only `get` for a WebSocket, and read-only users
  // often have `get`.
  if (!(await may(cluster, identity, { ...attributes, verb: 'create' })))
    throw new Refused(403, `you may not: create pods/exec "${name}" in namespace "${namespace}"`);
}
