import {
  DEFAULT_TTL,
  deletionEffect,
  deletionFault,
  extendedExpiry,
} from '../../../../common/model/stages/lifetime.ts';
import type { StageManifest } from '../../../../common/model/stages/types.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { remove } from '../../actions/jobActions.ts';
import type { Action, StoredTarget } from '../../actions/plan.ts';
import { patched, rightTo, targetOf } from '../../actions/writes.ts';
import { zonedText } from '../../data/timeZone.ts';

const extend = (stage: StageManifest, target: StoredTarget, nowMs: number): Action => ({
  name: 'extend',
  title: 'Extend',
  right: rightTo('patch', target),
  fields: [{ name: 'ttl', label: 'Lifetime from now', value: DEFAULT_TTL }],
  decide: ({ ttl = '' }) => {
    const expiry = extendedExpiry(stage, ttl.trim(), nowMs);
    if (!expiry.ok) return expiry.refusal;
    const shown = (at?: string) =>
      at === undefined ? 'never' : zonedText(Date.parse(at), nowMs, false);
    return {
      changes: [
        {
          what: 'expires',
          before: shown(stage.spec.expiresAt),
          after: shown(expiry.value),
        },
      ],
      warnings: [],
      ...patched(target, { spec: { expiresAt: expiry.value ?? null } }),
      done: `${target.name} is extended`,
      noUndo: 'the former expiry may have passed by then',
    };
  },
});

export function stageActions(stage: StageManifest, nowMs: number): readonly Action[] {
  const target = targetOf('Stage', stage as object as KubeObject);
  const deletion = remove(target, deletionEffect(stage));
  return [
    ...(stage.spec.expiresAt === undefined ? [] : [extend(stage, target, nowMs)]),
    { ...deletion, decide: (values) => deletionFault(stage) ?? deletion.decide(values) },
  ];
}
