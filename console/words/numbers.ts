const FORMATS = [0, 1, 2].map(
  (digits) => new Intl.NumberFormat('en', { maximumFractionDigits: digits }),
);

/**
 * Formats a number, rounded to three digits unless it is an integer: `5,000`, `148`, `14.5`,
 * `0.41`.
 */
export function numberText(value: number): string {
  const size = Math.abs(value);
  const digits = size >= 100 || Number.isInteger(value) ? 0 : size >= 10 ? 1 : 2;
  return FORMATS[digits]?.format(value) ?? String(value);
}

/** Formats a fraction as a percentage: `31 %`, `0.4 %`. */
export function percentText(part: number): string {
  const percent = part * 100;
  return `${percent !== 0 && percent < 1 ? (percent < 0.1 ? '< 0.1' : percent.toFixed(1)) : Math.round(percent)} %`;
}

/** Formats a count with its noun: `1 agent`, `5,000 agents`. */
export const countText = (count: number, singular: string, several = `${singular}s`): string =>
  `${numberText(count)} ${count === 1 ? singular : several}`;
