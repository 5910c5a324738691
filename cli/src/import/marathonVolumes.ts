import { SANDBOX } from '../../../common/model/fetchItem.ts';
import type { Fields } from './fields.ts';
import { noteHostFolders } from './mesosContainer.ts';
import type { Findings } from './types.ts';
import { dashed } from './values.ts';

/** The group of the user that tasks run as. It must own a new volume to write to it. */
const TASK_GROUP = 65_534;
const MAX_VOLUME_NAME = 40;

interface Volumes {
  /** For `spec.volumeClaimTemplates`. */
  readonly claims: readonly object[];
  /** For `spec.template`, like `fsGroup`. */
  readonly volumes: readonly object[];
  readonly fsGroup: number | undefined;
}

/**
 * Converts each local persistent volume of an app to a claim template, and adds notes about the
 * other volumes. Marathon puts a persistent volume into the sandbox; a second entry, whose
 * `hostPath` is the volume's `containerPath`, mounts it where the program expects it.
 * Source: Marathon, persistent-volumes.md.
 */
export function marathonVolumes(all: readonly Fields[], findings: Findings): Volumes {
  const persistent = all.filter((volume) => volume.has('persistent'));
  const external = all.filter((volume) => volume.has('external'));
  const aliasesOf = (volume: Fields): readonly Fields[] =>
    all.filter((other) => other.text('hostPath') === pathOf(volume));
  const handled = new Set([...persistent, ...persistent.flatMap(aliasesOf), ...external]);
  noteHostFolders(
    all.filter((volume) => !handled.has(volume)),
    findings,
  );
  for (const volume of external) noteExternal(volume, findings);
  const names = new Set<string>();
  const converted = persistent.map((volume) => {
    const name = unusedName(pathOf(volume), names);
    return {
      claim: claimOf(volume, name, findings),
      mount: mountOf(volume, aliasesOf(volume), findings),
      name,
    };
  });
  return {
    claims: converted.map(({ claim }) => claim),
    volumes: converted.map(({ name, mount }) => ({ name, ...mount })),
    fsGroup: converted.length > 0 ? TASK_GROUP : undefined,
  };
}

const pathOf = (volume: Fields): string => volume.text('containerPath') ?? '';

/** Returns a valid volume name that `names` does not have yet, and adds it. */
function unusedName(path: string, names: Set<string>): string {
  const base = dashed(dashed(path).slice(0, MAX_VOLUME_NAME)) || 'data';
  let name = base;
  for (let count = 2; names.has(name); count += 1) name = `${base}-${count}`;
  names.add(name);
  return name;
}

function claimOf(volume: Fields, name: string, findings: Findings): object {
  const sizeMb = volume.at('persistent').amount('size', 'mebibytes') ?? 0;
  if (sizeMb <= 0) findings.problem(`volume ${pathOf(volume)} needs persistent.size, in MiB`);
  findings.note(
    `volume ${pathOf(volume)} becomes a claim for each instance, which starts empty: copy the data from the Mesos agents to the claims ${name}-JOB-0, ${name}-JOB-1 and so on`,
  );
  const resources = { requests: { storage: `${Math.ceil(sizeMb)}Mi` } };
  return { metadata: { name }, spec: { accessModes: ['ReadWriteOnce'], resources } };
}

function mountOf(volume: Fields, aliases: readonly Fields[], findings: Findings): object {
  const [used = volume, ...others] = aliases;
  const path = pathOf(used);
  const isRelative = !path.startsWith('/');
  const parts = (isRelative ? `${SANDBOX}/${path}` : path).split('/');
  const mountPath = `/${parts.filter((part) => part !== '' && part !== '.').join('/')}`;
  if (isRelative)
    findings.note(
      `volume ${path} is mounted at ${mountPath}, which may not be below the working directory: use that path in the program`,
    );
  if (others.length > 0)
    findings.note(
      `volume ${pathOf(volume)} is mounted only at ${mountPath}: ${others.map(pathOf).join(', ')} needs a podTemplate`,
    );
  const modes = new Map([volume, ...aliases].map((entry) => [entry, entry.text('mode')]));
  return modes.get(used) === 'RO' ? { mountPath, readOnly: true } : { mountPath };
}

/** Mesos counts external volumes in GiB. */
function noteExternal(volume: Fields, findings: Findings): void {
  const size = volume.at('external').text('size');
  findings.note(
    `volume ${pathOf(volume)}${size === undefined ? '' : ` (${size}Gi)`}: its data is not migrated; copy it to a PersistentVolumeClaim and name it in template.volumes`,
  );
  volume.skip();
}
