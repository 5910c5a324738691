import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import { decideDeadline } from '../../../operator/src/guests/deadlines/decideDeadline.ts';
import { managersOf } from '../../../operator/src/guests/deadlines/decideManagers.ts';
import type { OwnerObject } from '../../../operator/src/tasks/ownerKinds.ts';

/** Creates a Job with a deadline of 60 s, as Helm does. It has no Pods. */
async function appliedJob(kube: KubeApi, user: string) {
  const key = { namespace: 'team', name: `job-${randomUUID()}` };
  const template = {
    spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'app' }] },
  };
  const apply = async (activeDeadlineSeconds: number, force = false) => {
    const spec = { activeDeadlineSeconds, template, parallelism: 0 };
    const body = { apiVersion: 'batch/v1', kind: 'Job', metadata: key, spec };
    const job = await kube.patch<OwnerObject>(BATCH_JOBS, key, 'apply', body, {
      fieldManager: 'helm',
      force,
    });
    return job.spec?.activeDeadlineSeconds;
  };
  const write = (patch: object) =>
    kube.patch<OwnerObject>(BATCH_JOBS, key, 'merge', patch, { impersonate: { user } });
  const settle = async (waitsSinceMs?: number): Promise<OwnerObject> => {
    const job = await kube.get<OwnerObject>(BATCH_JOBS, key);
    const patch = decideDeadline(job, Date.now(), waitsSinceMs);
    return patch === undefined ? job : await write(patch).then(() => settle());
  };
  const stop = async () => {
    await kube.patch(
      BATCH_JOBS,
      key,
      'merge',
      { spec: { suspend: true } },
      { fieldManager: 'ann' },
    );
    const job = await settle();
    return [job.spec?.activeDeadlineSeconds, managersOf(job), job.metadata.annotations];
  };
  await apply(60);
  return { apply, write, settle, stop };
}

/** Tests the operator's patches of a Job with real field management, and with the chart's policies. */
export function deadlineTests(kube: () => KubeApi, operator: string): void {
  test('an extended deadline outlasts each apply, and ends as the applied value', async () => {
    const { apply, settle, stop } = await appliedJob(kube(), operator);
    const job = await settle(Date.now());
    const extended = job.spec?.activeDeadlineSeconds;
    expect(extended).toBeGreaterThanOrEqual(180);
    expect(managersOf(job)).toEqual(['helm Apply']);
    expect([await apply(60), await apply(60, true), await apply(70)]).toEqual([
      extended,
      extended,
      extended,
    ]);
    expect(await stop()).toEqual([70, ['helm Apply'], undefined]);
  });

  test("only the author may set a deadline below the Job's own", async () => {
    const { apply, write, settle, stop } = await appliedJob(kube(), operator);
    await settle(Date.now());
    const annotations = { 'mezzo.dev/own-deadline-seconds': '1' };
    for (const patch of [{ spec: { activeDeadlineSeconds: 59 } }, { metadata: { annotations } }])
      await expect(write(patch)).rejects.toThrow('may only raise');
    expect(await apply(30)).toBe(30);
    expect(await stop()).toEqual([30, ['helm Apply'], undefined]);
  });

  test('a deadline that an earlier release extended can be applied once its Job has stopped', async () => {
    const { apply, write, settle, stop } = await appliedJob(kube(), operator);
    const annotations = { 'mezzo.dev/deadline-extended-until': new Date().toISOString() };
    await write({ metadata: { annotations }, spec: { activeDeadlineSeconds: 184 } });
    await settle();
    await expect(apply(60)).rejects.toThrow('conflict');
    expect(await stop()).toEqual([184, [], undefined]);
    expect(await apply(60)).toBe(60);
  });
}
