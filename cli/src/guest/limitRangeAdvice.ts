/** Source: Kubernetes `plugin/pkg/admission/limitranger`. Its messages do not name the LimitRange. */
const REFUSES_NO_CPU =
  /(?:minimum cpu usage|cpu max limit to request ratio) per (?:Container|Pod) is [^,]+, but (?:no request is specified or )?request is 0\b(?!\.\d)/;

/** True if the API server has refused a Pod because a LimitRange forbids a CPU request of 0. */
export const refusesBorrowers = (message = ''): boolean => REFUSES_NO_CPU.test(message);

export const LIMIT_RANGE_ADVICE =
  'A Pod of tier revocable requests `cpu: 0`. Remove `min` and `maxLimitRequestRatio` of `cpu` from the LimitRange, or use another namespace or tier.';
