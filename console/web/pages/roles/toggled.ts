import { isWithin } from '../../../../common/model/rolePaths.ts';

/**
 * Adds a name to a comma-separated URL list such as `eng,ml`, or removes it along with its
 * descendants.
 */
export function toggled(list: string, name: string): string {
  const names = list.split(',').filter((entry) => entry !== '');
  return names.includes(name)
    ? names.filter((entry) => !isWithin(entry, name)).join(',')
    : [...names, name].toSorted().join(',');
}
