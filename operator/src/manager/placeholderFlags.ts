import type { FlagValues } from '../../../common/system/commandLine.ts';
import { integer, NAME } from '../../../common/system/flagTypes.ts';
import type { OperatorConfig } from './operatorConfig.ts';

export const PLACEHOLDER_FLAGS = {
  'placeholder-class': {
    type: NAME,
    fallback: 'no placeholders',
    help: 'PriorityClass of the placeholder Pods that ask a node autoscaler for capacity.',
  },
  'max-placeholders': {
    type: integer(1, 10_000),
    default: 1_000,
    help: 'Maximum number of placeholder Pods.',
  },
} as const;

export const placeholderConfigOf = (
  { placeholderClass, maxPlaceholders }: FlagValues<typeof PLACEHOLDER_FLAGS>,
  image: string,
): OperatorConfig['placeholders'] =>
  placeholderClass === undefined
    ? undefined
    : { priorityClass: placeholderClass, maxPods: maxPlaceholders, image };
