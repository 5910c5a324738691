import { useEffect, useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { describeAnswer, type WhatIfAnswer } from '../../../../common/model/whatIfText.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { scheduledRunOf } from '../../../../common/schema/cronRun.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { call } from '../../data/api.ts';
import { Loading } from '../states.tsx';
import { messageText } from '../text/messageText.tsx';

async function predict(object: KubeObject): Promise<string> {
  const { name } = object.metadata;
  const isCron = object.kind === 'CronJob';
  const body = isCron ? scheduledRunOf(object as CronJobObject, Date.now()) : object;
  const answer = await call<WhatIfAnswer>('api/what-if', { method: 'POST', body });
  const text = describeAnswer(isCron ? `a run of ${name}` : name, answer, 'you');
  return answer.running === 0
    ? text
    : `${text}\n  not evaluated: capacity for replacements of the running instances`;
}

/** Shows the answer of `mezzo what-if` for a job that has passed a dry run. */
export function WhatIf({ job }: { readonly job: KubeObject }) {
  const [answer, setAnswer] = useState<{ readonly job: KubeObject; readonly text: string }>();
  useEffect(() => {
    void predict(job)
      .catch(
        (error: unknown) => `It is not known whether the job would run: ${errorMessage(error)}`,
      )
      .then((text) => setAnswer({ job, text }));
  }, [job]);
  if (answer?.job !== job) return <Loading what="Checking whether it would run" />;
  return (
    <p class="what-if" role="status">
      {messageText(answer.text)}
    </p>
  );
}
