import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { type WhatIfAnswer, withSeenMoves } from '../../../common/model/whatIfText.ts';
import {
  IMAGINED_KINDS,
  ImaginedHead,
  RESTRICTED,
  WHAT_IF_PATH,
} from '../../../common/schema/http/whatIf.ts';
import { faultOf } from '../../../common/schema/mesos/lenient.ts';
import { Refused, sendJson, taken } from '../http/reply.ts';
import { may } from '../kube/reviews.ts';
import type { ApiContext, Handler } from './context.ts';

/** Maximum size of an object in etcd. */
const MAX_BODY_BYTES = 1_572_864;

/**
 * Asks the operator whether a job would run. The console's account sees every namespace, so the
 * answer is reduced to what the user may see.
 */
export const whatIfHandler =
  ({ cluster, operator, visibilities, feed }: ApiContext): Handler =>
  async ({ session, request, response }) => {
    const job = taken(parseJson(taken(await readBody(request, MAX_BODY_BYTES))));
    const head = ImaginedHead.safeParse(job);
    if (!head.success) throw new Refused(400, faultOf(head.error, 'job'));
    const { group, plural: resource } = IMAGINED_KINDS[head.data.kind];
    const { namespace } = head.data.metadata;
    if (!(await may(cluster, session.identity, { verb: 'list', group, resource, namespace })))
      throw new Refused(403, `you may not: list ${resource}.${group} in namespace "${namespace}"`);
    const { sees } = await visibilities.of(session);
    const text = await operator.text(`${WHAT_IF_PATH}?${RESTRICTED}=true`, {
      body: JSON.stringify(job),
    });
    const seesPod = (pod: string): boolean => {
      const row = feed.tables.tasks.get(pod);
      return row !== undefined && sees('tasks', row);
    };
    await sendJson(request, response, answerForUser(JSON.parse(text) as WhatIfAnswer, seesPod));
  };

/** Replaces the victims that the user may not see with their number. */
export function answerForUser(
  { preempts, unjudged, ...answer }: WhatIfAnswer,
  seesPod: (pod: string) => boolean,
): WhatIfAnswer {
  const { victims: all = [], hiddenVictims = 0 } = preempts ?? {};
  const victims = all.filter(({ pod }) => seesPod(pod));
  return {
    ...answer,
    ...(unjudged && { unjudged: unjudged.replace('you may not', 'the console may not') }),
    ...(answer.moves && { moves: withSeenMoves(answer.moves, seesPod) }),
    ...(preempts && {
      preempts: {
        ...preempts,
        victims,
        hiddenVictims: hiddenVictims + all.length - victims.length,
      },
    }),
  };
}
