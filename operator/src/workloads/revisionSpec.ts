import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';

/** The fields of a job's spec that form its template; `templateHashOf` covers them. */
export type RevisionSpec = Pick<
  ServiceJobObject['spec'],
  'template' | 'podTemplate' | 'tier' | 'constraints'
>;
