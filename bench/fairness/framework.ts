import { LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { FRAMEWORKS } from '../../common/schema/mezzoKinds.ts';
import { ALICE, callOf } from '../../test/support/frameworkHarness.ts';
import type { Trial } from '../../test/support/trial.ts';

/**
 * Subscribes a framework that fills every offer with tasks of one CPU, and states that size. Returns a
 * function that counts its running tasks.
 */
export async function startFramework(
  { operator, clock, api }: Trial,
  role: string,
): Promise<() => number> {
  const hub = operator?.hub();
  const framework_info = {
    user: 'nobody',
    name: 'greedy',
    roles: [role],
    capabilities: [{ type: 'MULTI_ROLE' }],
  };
  const subscribe = callOf({ type: 'SUBSCRIBE', subscribe: { framework_info } });
  if (hub === undefined || subscribe.kind !== 'SUBSCRIBE')
    throw new Error('the operator does not lead');
  const [outcome] = await Promise.all([hub.subscribe(subscribe, ALICE), clock.advance(100)]);
  if (outcome.kind !== 'accepted') throw new Error(`the framework was refused: ${outcome.message}`);
  for (const { metadata } of api.all(FRAMEWORKS))
    api.patch(FRAMEWORKS, metadata, 'merge', { spec: { taskSize: { cpus: 1, mem: '64Mi' } } });
  const resources = Object.entries({ cpus: 1, mem: 64 }).map(([name, value]) => ({
    name,
    type: 'SCALAR',
    scalar: { value },
    allocation_info: { role },
  }));
  let tasks = 0;
  outcome.attach({
    end() {},
    cut() {},
    send(event) {
      if (event.type !== 'OFFERS') return;
      for (const { id, agent_id, framework_id, resources: offered } of event.offers.offers) {
        const cpus = offered.find(({ name }) => name === 'cpus');
        const length = cpus && 'scalar' in cpus ? Math.floor(cpus.scalar.value) : 0;
        const task_infos = Array.from({ length }, () => {
          const name = `task-${tasks++}`;
          return {
            name,
            task_id: { value: name },
            agent_id,
            resources,
            command: { value: 'sleep 3600' },
          };
        });
        const operations = length === 0 ? [] : [{ type: 'LAUNCH', launch: { task_infos } }];
        const call = callOf({
          type: 'ACCEPT',
          framework_id,
          accept: { offer_ids: [id], operations },
        });
        if (call.kind === 'ACCEPT')
          clock.setTimer(10, () =>
            hub.handleCall(call, { principal: ALICE.name, streamId: outcome.streamId }),
          );
      }
    },
  });
  return () =>
    (api.list(PODS, {}).items as readonly Pod[]).filter(
      ({ metadata, status }) =>
        metadata.labels?.[LABEL.role] === role && status?.phase === 'Running',
    ).length;
}
