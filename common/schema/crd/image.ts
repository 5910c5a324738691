import { z } from 'zod';
import { celString } from './fields.ts';
import { kube } from './kubeMeta.ts';

const LABEL = '[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?';
const REGISTRY = `${LABEL}(\\.${LABEL})*(:[0-9]+)?`;
const PATH_PART = '[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*';
const TAG = '[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}';
const DIGEST = 'sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}';

/**
 * Matches image references that a node can pull. Before the tag, only the registry may contain
 * upper-case letters.
 * Source: github.com/distribution/reference, `regexp.go` and `ParseNormalizedNamed`.
 */
export const PULLABLE = new RegExp(
  `^(${REGISTRY}/)?${PATH_PART}(/${PATH_PART})*(:${TAG})?(@(${DIGEST}))?$`,
);

export const PULLABLE_MUST =
  'must be an image reference such as registry.example/team/app:1.0, its name in lower case and without spaces';

/**
 * The older, looser pattern for image references. Stored objects may match only this pattern, and
 * they must stay readable.
 */
const STORED = /^[A-Za-z0-9][A-Za-z0-9._:@/-]*$/;

/** Schema of an image reference written by a user. */
export const imageReference = (description: string) =>
  z
    .string()
    .min(1)
    .max(512)
    .refine((image) => STORED.test(image), PULLABLE_MUST)
    .meta(
      kube({
        description,
        rules: [{ rule: `self.matches(${celString(PULLABLE.source)})`, message: PULLABLE_MUST }],
      }),
    );
