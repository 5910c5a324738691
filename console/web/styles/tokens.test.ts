import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';

type Triple = readonly [number, number, number];
type Matrix = readonly [Triple, Triple, Triple];

const STATES = ['run', 'wait', 'fail', 'stop', 'done'] as const;
const GROUNDS = ['bg', 'surface', 'raised'] as const;

/**
 * Matrices that simulate colour blindness (one missing cone type) in linear RGB, from Machado,
 * Oliveira and Fernandes (2009).
 */
const SIGHTS: { readonly [sight: string]: Matrix } = {
  normal: [
    [1, 0, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  protan: [
    [0.152286, 1.052583, -0.204868],
    [0.114503, 0.786281, 0.099216],
    [-0.003882, -0.048116, 1.051998],
  ],
  deutan: [
    [0.367322, 0.860646, -0.227968],
    [0.280085, 0.672501, 0.047413],
    [-0.01182, 0.04294, 0.968881],
  ],
  tritan: [
    [1.255528, -0.076749, -0.178779],
    [-0.078411, 0.930809, 0.147602],
    [0.004733, 0.691367, 0.3039],
  ],
};

/** OKLab conversion matrices: linear RGB to cone responses, and their cube roots to OKLab. */
const TO_CONES: Matrix = [
  [0.4122214708, 0.5363325363, 0.0514459929],
  [0.2119034982, 0.6806995451, 0.1073969566],
  [0.0883024619, 0.2817188376, 0.6299787005],
];
const TO_OKLAB: Matrix = [
  [0.2104542553, 0.793617785, -0.0040720468],
  [1.9779984951, -2.428592205, 0.4505937099],
  [0.0259040371, 0.7827717662, -0.808675766],
];

const each = ([a, b, c]: Triple, change: (channel: number) => number): Triple => [
  change(a),
  change(b),
  change(c),
];
const times = ([a, b, c]: Matrix, [x, y, z]: Triple): Triple =>
  each([0, 1, 2], (row) => {
    const [p, q, r] = [a, b, c][row] ?? a;
    return p * x + q * y + r * z;
  });
const oklab = (rgb: Triple): Triple => times(TO_OKLAB, each(times(TO_CONES, rgb), Math.cbrt));
const luminance = ([r, g, b]: Triple): number => 0.2126 * r + 0.7152 * g + 0.0722 * b;

function contrast(first: Triple, other: Triple): number {
  const [a, b] = [luminance(first) + 0.05, luminance(other) + 0.05];
  return Math.max(a, b) / Math.min(a, b);
}

function linear(hex: string): Triple {
  const digits = hex.length === 4 ? hex.replace(/[0-9a-f]/g, '$&$&') : hex;
  return each([1, 3, 5], (at) => {
    const part = Number.parseInt(digits.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
}

const CSS = readFileSync(join(import.meta.dirname, 'tokens.css'), 'utf8');

describe.each([
  ['light', 1],
  ['dark', 2],
] as const)('in the %s theme', (_, place) => {
  const colour = (name: string): Triple => {
    const found = new RegExp(`--${name}: light-dark\\((#[0-9a-f]+), (#[0-9a-f]+)\\)`).exec(CSS);
    return linear(found?.[place] ?? `no colour ${name}`);
  };

  test.each(Object.entries(SIGHTS))(
    'state colours are distinguishable with %s vision',
    (_sight, seen) => {
      const shown = STATES.map((state) =>
        oklab(each(times(seen, colour(state)), (part) => Math.min(1, Math.max(0, part)))),
      );
      const distances = shown.flatMap((first, index) =>
        shown
          .slice(index + 1)
          .map(
            (other) => 100 * Math.hypot(...first.map((part, axis) => part - (other[axis] ?? 0))),
          ),
      );
      expect(distances).toHaveLength(10);
      expect(Math.min(...distances)).toBeGreaterThanOrEqual(12);
    },
  );

  test.each(GROUNDS)('state marks and text have enough contrast against %s', (ground) => {
    const against = (name: string): number => contrast(colour(name), colour(ground));
    expect(Math.min(...STATES.map(against))).toBeGreaterThanOrEqual(3);
    expect(Math.min(...['text', 'muted', 'accent'].map(against))).toBeGreaterThanOrEqual(4.5);
  });
});
