import { useEffect, useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { describeAnswer, type WhatIfAnswer } from '../../../../common/model/whatIfText.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { scheduledRunOf } from '../../../../common/schema/cronRun.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { call } from '../../data/api.ts';
import { Mark } from '../mark.tsx';
import { Loading } from '../states.tsx';
import { messageText } from '../text/messageText.tsx';

interface Prediction {
  readonly text: string;
  /** True if an instance would not start, or if that is not known. */
  readonly warns: boolean;
}

async function predict(object: KubeObject): Promise<Prediction> {
  const { name } = object.metadata;
  const isCron = object.kind === 'CronJob';
  const body = isCron ? scheduledRunOf(object as CronJobObject, Date.now()) : object;
  const answer = await call<WhatIfAnswer>('api/what-if', { method: 'POST', body });
  const text = describeAnswer(isCron ? `a run of ${name}` : name, answer, 'you');
  const warns = answer.why !== undefined;
  if (answer.running === 0) return { text, warns };
  const first = answer.asked === 0 && !warns ? 'No instance is added.' : text;
  return {
    text: `${first}\nAn update may have to wait or evict Pods; that is not computed.`,
    warns,
  };
}

/** Shows the answer of `mezzo what-if` for a job that has passed a dry run. */
export function WhatIf({ job }: { readonly job: KubeObject }) {
  const [answer, setAnswer] = useState<Prediction & { readonly job: KubeObject }>();
  useEffect(() => {
    void predict(job)
      .catch((error: unknown) => ({
        text: `It is not known whether the job would run: ${errorMessage(error)}`,
        warns: true,
      }))
      .then((prediction) => setAnswer({ job, ...prediction }));
  }, [job]);
  if (answer?.job !== job) return <Loading what="Checking whether it would run" />;
  return (
    <p class={answer.warns ? 'what-if warning' : 'what-if'} role="status">
      {answer.warns ? <Mark name="pending" /> : null}
      <span>{messageText(answer.text)}</span>
    </p>
  );
}
