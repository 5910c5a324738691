import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { guestRulesOf } from '../../../operator/src/placement/guestRules.ts';
import { admittedAsOf } from '../../../operator/src/tasks/admittedAs.ts';
import { isSince, RELEASES, type Release, storedObjects } from '../release.ts';

// No CRD describes this annotation, and a running Pod does not change if a field of it is ignored.

async function admittedPods(release: Release) {
  return (await storedObjects(release)).flatMap((object) => {
    const text = object.metadata.annotations?.['mezzo.dev/admitted-as'];
    return text === undefined
      ? []
      : { pod: object as Pod, terms: JSON.parse(text) as Record<string, unknown> };
  });
}

test.each(RELEASES.filter((release) => isSince(release, '8c42a8d9')))(
  'the operator reads every field that %s stored in mezzo.dev/admitted-as',
  async (release) => {
    const admitted = await admittedPods(release);
    expect(admitted).not.toEqual([]);
    for (const { pod, terms } of admitted) expect(admittedAsOf(pod)).toMatchObject(terms);
  },
);

test("a pin of 12068233 does not count as node affinity that the Pod's author wrote", async () => {
  const pinned = (await admittedPods('12068233')).filter(({ terms }) => 'pin' in terms);
  expect(pinned).toHaveLength(6);
  for (const { pod } of pinned) expect(guestRulesOf(pod).placement.nodeAffinity).toBeUndefined();
});
