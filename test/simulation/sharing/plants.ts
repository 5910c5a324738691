import type { KubeApi, KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { ADHOC_JOBS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { methodsOf, onRead, type Plant } from '../plants.ts';

type Spec = { readonly [field: string]: unknown };

/** Overwrites fields of the specs that the operator reads, also in the answers to its writes. */
export const misreading =
  (refs: readonly ResourceRef[], fields: (spec: Spec) => Spec) =>
  (kube: KubeApi): KubeApi => {
    const change = (object: KubeObject): KubeObject => {
      const { spec } = object as KubeObject & { readonly spec: Spec };
      return { ...object, spec: { ...spec, ...fields(spec) } } as KubeObject;
    };
    const reading = refs.reduce((inner, { plural }) => onRead(inner, plural, change), kube);
    const answering =
      <Rest extends unknown[]>(write: (ref: ResourceRef, ...rest: Rest) => Promise<KubeObject>) =>
      async (ref: ResourceRef, ...rest: Rest): Promise<KubeObject> => {
        const answer = await write(ref, ...rest);
        return refs.some(({ plural }) => plural === ref.plural) ? change(answer) : answer;
      };
    const methods = methodsOf(reading);
    return {
      ...methods,
      patch: answering(methods.patch.bind(methods)),
      update: answering(methods.update.bind(methods)),
    } as KubeApi;
  };

const JOBS = [SERVICE_JOBS, ADHOC_JOBS];

/** Bugs that only the oracles of the sharing scenario detect. */
export const SHARING_PLANTS = {
  reversedPriorities: {
    bug: 'a lower priority counts as the higher one',
    caughtBy: ['loops'],
    wrap: misreading(JOBS, ({ priority }) => ({ priority: 100 - Number(priority ?? 0) })),
  },
  equalWeights: {
    bug: 'all roles have the same weight',
    caughtBy: ['reclaim', 'due'],
    wrap: misreading([ROLES], () => ({ weight: 1 })),
  },
  neverReclaims: {
    bug: 'the policies of roles are ignored',
    caughtBy: ['due'],
    wrap: misreading([ROLES], () => ({ sharing: undefined })),
  },
  alwaysReclaims: {
    bug: 'every role reclaims fair shares, whatever its policy',
    caughtBy: ['reclaim'],
    wrap: misreading([ROLES], () => ({
      sharing: { reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 0 },
    })),
  },
  blindToGangs: {
    bug: 'the instances of a gang are placed and preempted one by one',
    caughtBy: ['gangs', 'hopeless'],
    wrap: misreading(JOBS, () => ({ gang: undefined })),
  },
  allProduction: {
    bug: 'every ad-hoc job has the rights of production, so it takes gathered room',
    caughtBy: ['holds', 'loops'],
    wrap: misreading([ADHOC_JOBS], () => ({ tier: 'production' })),
  },
} as const satisfies Record<string, Plant>;
