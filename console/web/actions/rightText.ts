import type { Right } from './plan.ts';

/** Formats a missing permission in the same way as the operator does in `AccessVerdict.missing`. */
export function rightText({ verb, group, resource, subresource, namespace, name }: Right): string {
  const plural = subresource === undefined ? resource : `${resource}/${subresource}`;
  const what = group === '' ? plural : `${plural}.${group}`;
  const which = name === undefined ? '' : ` "${name}"`;
  return `${verb} ${what}${which}${namespace === undefined ? '' : ` in namespace "${namespace}"`}`;
}
