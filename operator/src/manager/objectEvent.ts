import type { Reason } from '../../../common/model/reason.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { GROUP, VERSION } from '../../../common/schema/mezzoKinds.ts';
import type { EventInput } from '../runtime/eventSeries.ts';

/** `kubectl events --for` matches the API version. The items of a list of Mezzo's kinds may lack it. */
function refOf({ apiVersion = `${GROUP}/${VERSION}`, kind = '' }: KubeObject) {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return { group, version, kind };
}

/** An event about one of Mezzo's own objects, a guest, or the owner of a guest. */
export function objectEvent(
  object: KubeObject,
  type: 'Normal' | 'Warning',
  reason: Reason,
  note: string,
): EventInput {
  const { name, namespace, uid } = object.metadata;
  return {
    regarding: {
      ref: 'guest' in object ? PODS : refOf(object),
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
