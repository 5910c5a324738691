export interface Checkout {
  /** Lines of `git status --porcelain`. */
  readonly changed: readonly string[];
  readonly tags: readonly string[];
  /** Maps each file to the version that it declares. */
  readonly versions: Readonly<Record<string, string>>;
}

const VERSION = /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$/;

export const tagOf = (version: string): string => `v${version}`;

/**
 * Returns why this checkout cannot be released, and how to fix the problem. Returns undefined if
 * the checkout can be released.
 */
export function refuseRelease(version: string, checkout: Checkout): string | undefined {
  if (!VERSION.test(version))
    return `${JSON.stringify(version)} is not a valid version: write it like 1.2.3 or 1.2.3-rc.1`;
  if (checkout.tags.includes(tagOf(version)))
    return `${version} is already released, and the tag ${tagOf(version)} exists: choose a higher version`;
  const others = Object.entries(checkout.versions).filter(([, named]) => named !== version);
  if (others.length > 0)
    return `${others.map(([file, named]) => `${file} says ${named}`).join(', ')}: ${setVersion(version)}`;
  if (checkout.changed.length > 0)
    return `${checkout.changed.length} files differ from the last commit, such as ${checkout.changed[0]?.slice(3)}: commit or remove them`;
  return undefined;
}

const setVersion = (version: string): string => `set the version, commit, and try again:
  npm version ${version} --no-git-tag-version
  npm run generate
  sed -i 's/^## Unreleased$/## ${version}/' CHANGELOG.md
  git commit -am 'build: version ${version}'`;
