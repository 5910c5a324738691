import { parseQuantity } from '../../../../common/schema/quantity.ts';

/**
 * Source: Kubernetes `apiserver/pkg/admission/plugin/resourcequota/controller.go`, CheckRequest.
 */
const EXCEEDED = /requested: (?<requested>\S+), used: \S+, limited: (?<limited>\S+)/;

/**
 * Parses `pods=1,requests.cpu=500m`. All amounts get the same unit, since they are only compared.
 */
const amountsOf = (list: string): ReadonlyMap<string, number> =>
  new Map(
    list.split(',').map((entry) => {
      const [name = '', text = ''] = entry.split('=');
      return [name, parseQuantity(name, text) ?? Number.POSITIVE_INFINITY];
    }),
  );

/**
 * True if a ResourceQuota refusal shows that the Pod would exceed the quota even in an empty
 * namespace.
 */
export function exceedsQuotaAlone(message: string): boolean {
  const { requested, limited } = EXCEEDED.exec(message)?.groups ?? {};
  if (requested === undefined || limited === undefined) return false;
  const limits = amountsOf(limited);
  return [...amountsOf(requested)].some(([name, amount]) => amount > (limits.get(name) ?? amount));
}
