import type { NodeFigures } from '../../common/model/nodeFigures.ts';
import { amountText, partText } from './amounts.ts';

/** Formats the requests of all Pods: `5.85 of 8`. */
export const requestedText = (figures: NodeFigures | undefined, name: string): string =>
  partText(name, figures?.requested[name] ?? 0, figures?.total[name] ?? 0);

/** Formats what is not requested: `0 idle, 2 unavailable`. */
export const freeText = ({ idle, unavailable }: NodeFigures, name: string): string =>
  `${amountText(name, idle[name] ?? 0)} idle${unavailable[name] ? `, ${amountText(name, unavailable[name])} unavailable` : ''}`;
