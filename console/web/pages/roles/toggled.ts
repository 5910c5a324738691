import { isWithin } from '../../../../common/model/rolePaths.ts';

/**
 * Toggles a name in a comma-separated list from the URL, such as `eng,ml`. Removing a name also
 * removes its descendants.
 */
export function toggled(list: string, name: string): string {
  const names = list.split(',').filter((entry) => entry !== '');
  return names.includes(name)
    ? names.filter((entry) => !isWithin(entry, name)).join(',')
    : [...names, name].toSorted().join(',');
}
