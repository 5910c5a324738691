import type { FlagValues } from '../../../common/system/commandLine.ts';
import { integer, NAME } from '../../../common/system/flagTypes.ts';
import type { OperatorConfig } from './operatorConfig.ts';

export const PLACEHOLDER_FLAGS = {
  'placeholder-class': {
    type: NAME,
    help: 'PriorityClass of the placeholder Pods that ask a node autoscaler for capacity, for all kinds of work.',
  },
  'managed-placeholder-class': {
    type: NAME,
    variable: 'MEZZO_MANAGED_PLACEHOLDER_CLASS',
    help: 'Like --placeholder-class, but only managed Pods get placeholders. Without either flag, there are none.',
  },
  'max-placeholders': {
    type: integer(1, 10_000),
    default: 1_000,
    help: 'Maximum number of placeholder Pods.',
  },
} as const;

export function placeholderConfigOf(
  flags: FlagValues<typeof PLACEHOLDER_FLAGS>,
  image: string,
): OperatorConfig['placeholders'] {
  const priorityClass = flags.placeholderClass ?? flags.managedPlaceholderClass;
  if (priorityClass === undefined) return undefined;
  const isManagedOnly = flags.placeholderClass === undefined;
  return { priorityClass, maxPods: flags.maxPlaceholders, image, isManagedOnly };
}
