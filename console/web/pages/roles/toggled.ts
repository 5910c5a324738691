import { isWithin } from '../../../../common/model/rolePaths.ts';

/** Adds a name to a list in the address, such as `eng,ml`, or removes it with all names below it. */
export function toggled(list: string, name: string): string {
  const names = list.split(',').filter((one) => one !== '');
  return names.includes(name)
    ? names.filter((one) => !isWithin(one, name)).join(',')
    : [...names, name].toSorted().join(',');
}
