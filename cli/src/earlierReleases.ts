export interface EarlierRelease {
  readonly version: string;
  /** Also the name of its file in `cli/releases`. */
  readonly commit: string;
  /** What its CRDs have. Only for a release that does not report its own version. */
  readonly sign?: string;
}

/** The releases before this one, oldest first. */
export const EARLIER_RELEASES: readonly EarlierRelease[] = [
  { version: '0.1.0', commit: '2b77a2c', sign: 'no spec.podTemplate in the ServiceJob' },
  {
    version: '0.2.0',
    commit: 'd61e1363',
    sign: 'spec.podTemplate in the ServiceJob, but no kind PodSet',
  },
  { version: '0.3.0', commit: '8c42a8d9', sign: 'the kind PodSet, but no kind Pool' },
  { version: '0.4.0', commit: '12068233', sign: 'the kind Pool' },
  { version: '0.5.0', commit: '11a7ca72d' },
];

/** The version that the first four releases all report. */
export const SHARED_VERSION = '0.1.0';
export const SHARING_RELEASES = '0.1.0 to 0.4.0';

/** Finds a release by its version, or by its commit, which may be given in a longer form. */
export const findRelease = (name: string): EarlierRelease | undefined =>
  EARLIER_RELEASES.find(
    ({ version, commit }) => name.replace(/^v/, '') === version || name.startsWith(commit),
  );
