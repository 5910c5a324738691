import type { Reason } from '../../../common/model/reason.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { GROUP, VERSION } from '../../../common/schema/mezzoKinds.ts';
import type { EventInput } from '../runtime/eventSeries.ts';

/** An event about one of Mezzo's own objects, or about a guest. */
export function objectEvent(
  object: KubeObject,
  type: 'Normal' | 'Warning',
  reason: Reason,
  note: string,
): EventInput {
  const { name, namespace, uid } = object.metadata;
  return {
    regarding: {
      ref: 'guest' in object ? PODS : { group: GROUP, version: VERSION, kind: object.kind ?? '' },
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...(uid === undefined ? {} : { uid }),
    },
    type,
    reason,
    action: reason,
    note,
  };
}
