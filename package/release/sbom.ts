import type { ImageParts, Release } from '../../images/release/releaseImage.ts';

interface Part {
  readonly name: string;
  readonly version: string;
  readonly license: string | undefined;
  /** Package URL, which vulnerability scanners use to identify the package. */
  readonly purl: string;
}

const UNKNOWN = 'NOASSERTION';
const ROOT = 'SPDXRef-mezzo';

/** Returns the bill of materials of a release in SPDX 2.3 format. */
export function billOfMaterials(release: Release, { npm, system }: ImageParts): object {
  const parts: readonly Part[] = [
    ...system.map((part) => ({ ...part, purl: systemPurl(part) })),
    ...npm.map(({ name, version, license }) => {
      return { name, version, license, purl: npmPurl(name, version) };
    }),
  ];
  const { version, revision, created } = release;
  const mezzo = { name: 'mezzo', version, license: 'Apache-2.0', purl: npmPurl('mezzo', version) };
  return {
    spdxVersion: 'SPDX-2.3',
    dataLicense: 'CC0-1.0',
    SPDXID: 'SPDXRef-DOCUMENT',
    name: `mezzo-${version}`,
    // SPDX 2.3, section 6.5: a creator without a website uses this prefix. The URL is never
    // fetched.
    documentNamespace: `http://spdx.org/spdxdocs/mezzo-${version}-${revision}`,
    creationInfo: { created: seconds(created), creators: ['Organization: Mezzo'] },
    packages: [spdxPackage(mezzo, ROOT), ...parts.map((part, at) => spdxPackage(part, idOf(at)))],
    relationships: [
      relation('SPDXRef-DOCUMENT', 'DESCRIBES', ROOT),
      ...parts.map((_, at) => relation(ROOT, 'CONTAINS', idOf(at))),
    ],
  };
}

const idOf = (at: number): string => `SPDXRef-part-${at + 1}`;

const seconds = (time: Date): string => time.toISOString().replace(/\.\d+Z$/, 'Z');

const npmPurl = (name: string, version: string): string =>
  `pkg:npm/${name.replace('@', '%40')}@${version}`;

const systemPurl = ({ name, version, arch }: ImageParts['system'][number]): string =>
  arch === undefined
    ? `pkg:generic/${name}@${version}`
    : `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}?arch=${arch}`;

const spdxPackage = ({ name, version, license, purl }: Part, id: string): object => ({
  SPDXID: id,
  name,
  versionInfo: version,
  downloadLocation: UNKNOWN,
  filesAnalyzed: false,
  licenseConcluded: UNKNOWN,
  licenseDeclared: license ?? UNKNOWN,
  copyrightText: UNKNOWN,
  externalRefs: [
    { referenceCategory: 'PACKAGE-MANAGER', referenceType: 'purl', referenceLocator: purl },
  ],
});

const relation = (from: string, kind: string, to: string): object => ({
  spdxElementId: from,
  relationshipType: kind,
  relatedSpdxElement: to,
});
