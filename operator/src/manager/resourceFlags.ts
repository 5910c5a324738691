import { LABEL_KEY } from '../../../common/schema/crd/fields.ts';
import { mesosNameOf } from '../../../common/schema/quantity.ts';
import type { FlagType } from '../../../common/system/flagTypes.ts';

const DEVICE_RESOURCE = 'gpus|(?!mezzo\\.dev/)[a-z0-9][-a-z0-9.]*/[A-Za-z0-9][-\\w.]*';
const RESOURCE = new RegExp(`^(cpus|mem|disk|${DEVICE_RESOURCE})$`);

export const RESOURCE_NAMES: FlagType<readonly string[]> = {
  placeholder: 'RESOURCE',
  expected: 'cpus, mem, disk, gpus or extended resources, such as gpus,example.com/fpga',
  parse: (given) => {
    const names = given.split(',').filter((name) => name !== '');
    return names.every((name) => RESOURCE.test(name)) ? names.map(mesosNameOf) : undefined;
  },
};

export const LABEL_KEYS: FlagType<readonly string[]> = {
  placeholder: 'LABEL',
  expected: 'keys of node labels, such as example.com/block,example.com/rack',
  parse: (given) => {
    const keys = [...new Set(given.split(','))].filter((key) => key !== '');
    return keys.every((key) => new RegExp(LABEL_KEY).test(key)) ? keys : undefined;
  },
};

const CLASS_AND_RESOURCE = new RegExp(`^[a-z0-9][-a-z0-9.]*=(${DEVICE_RESOURCE})$`);

export const RESOURCES_BY_CLASS: FlagType<Readonly<Record<string, string>>> = {
  placeholder: 'CLASS=RESOURCE',
  expected: 'gpus or an extended resource for each DeviceClass, such as gpu.nvidia.com=gpus',
  parse: (given) => {
    const entries = given.split(',').filter((entry) => entry !== '');
    if (!entries.every((entry) => CLASS_AND_RESOURCE.test(entry))) return undefined;
    const pairs = entries.map((entry) => entry.split('=') as [string, string]);
    return Object.fromEntries(pairs.map(([name, resource]) => [name, mesosNameOf(resource)]));
  },
};
