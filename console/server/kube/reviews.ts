import { z } from 'zod';
import type { AccessQuestion } from '../../../common/access/accessReview.ts';
import { ReviewUnavailable } from '../../../common/access/visibility.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { ask, type Cluster, type ClusterReply, type Identity } from './cluster.ts';

export interface Person {
  readonly user: string;
  readonly groups: readonly string[];
}

const UserReview = z.object({
  status: z.object({
    userInfo: z.object({
      username: z.string().min(1),
      groups: z.array(z.string()).default([]),
    }),
  }),
});
const AccessReview = z.object({
  status: z.object({ allowed: z.boolean().default(false) }).default({ allowed: false }),
});

/** The credentials are invalid or have expired. */
export class SessionEnded extends Error {}

const NOT_ACCEPTED = 'the API server does not accept this token: it is wrong, or has expired';

/**
 * Returns the user as the API server reports it. Throws `SessionEnded` if the credentials are
 * rejected, or `ReviewUnavailable` if the review fails.
 */
export async function whoIs(cluster: Cluster, identity: Identity): Promise<Person> {
  const reply = await post(cluster, identity, 'authentication.k8s.io/v1/selfsubjectreviews', {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'SelfSubjectReview',
  });
  const { username: user, groups } = parsed(UserReview, reply).status.userInfo;
  // A cluster that allows anonymous calls treats a request with an invalid token as anonymous.
  if (user === 'system:anonymous') throw new SessionEnded(NOT_ACCEPTED);
  return { user, groups };
}

/** Whether the user has this permission. Throws the same errors as `whoIs`. */
export async function may(
  cluster: Cluster,
  identity: Identity,
  question: AccessQuestion,
): Promise<boolean> {
  const reply = await post(cluster, identity, 'authorization.k8s.io/v1/selfsubjectaccessreviews', {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec:
      'path' in question ? { nonResourceAttributes: question } : { resourceAttributes: question },
  });
  return parsed(AccessReview, reply).status.allowed;
}

async function post(
  cluster: Cluster,
  identity: Identity,
  path: string,
  review: object,
): Promise<ClusterReply> {
  const body = JSON.stringify(review);
  try {
    return await ask(cluster, identity, { method: 'POST', path: `/apis/${path}`, body });
  } catch (cause) {
    const said = errorMessage(cause);
    throw new ReviewUnavailable(`the API server does not answer: ${said}`, { cause });
  }
}

function parsed<T>(schema: z.ZodType<T>, { status, text }: ClusterReply): T {
  if (status === 401) throw new SessionEnded(NOT_ACCEPTED);
  if (status < 200 || status > 299)
    throw new ReviewUnavailable(`the API server answered ${status}: ${text.slice(0, 300)}`);
  return schema.parse(JSON.parse(text));
}
