import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import { type PodCase, type Variants, ZONE } from './podCase.ts';

export const DRIVER = 'disk.example.com';
const STATIC = 'kubernetes.io/no-provisioner';
const LATE = 'WaitForFirstConsumer';

const onNode = ({ node }: PodCase) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: 'In', values: [node.name] }] }],
});

export const volumeSpec = (name: string) => ({
  storageClassName: name,
  capacity: { storage: '1Gi' },
  accessModes: ['ReadWriteOnce'],
  csi: { driver: DRIVER, volumeHandle: name },
});

const claimSpec = ({ own }: PodCase) => ({
  storageClassName: own,
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
});

function storageClass(
  draft: PodCase,
  provisioner: string,
  volumeBindingMode: string,
  more: object = {},
): void {
  draft.add(
    'storage.k8s.io/v1 StorageClass',
    { name: draft.own },
    { provisioner, volumeBindingMode, ...more },
  );
}

function volume(draft: PodCase, more: object = {}, labels: object = {}): void {
  const spec = { ...volumeSpec(draft.own), nodeAffinity: { required: onNode(draft) }, ...more };
  draft.add('v1 PersistentVolume', { name: draft.own, labels }, { spec });
}

function claim(draft: PodCase, more: object = {}): void {
  const { id: name, namespace } = draft;
  draft.add(
    'v1 PersistentVolumeClaim',
    { name, namespace },
    { spec: { ...claimSpec(draft), ...more } },
  );
  draft.volumes.push({ name: 'data', persistentVolumeClaim: { claimName: name } });
}

/** Adds a claim that is bound from the start. */
function bound(draft: PodCase, mode = 'ReadWriteOnce', labels: object = {}): void {
  const [accessModes, claimRef] = [[mode], { name: draft.id, namespace: draft.namespace }];
  volume(draft, { accessModes, claimRef }, labels);
  claim(draft, { accessModes, volumeName: draft.own });
}

function ephemeral(draft: PodCase, mode: string): void {
  storageClass(draft, DRIVER, mode);
  draft.volumes.push({
    name: 'data',
    ephemeral: { volumeClaimTemplate: { spec: claimSpec(draft) } },
  });
}

export const VOLUMES: Variants = {
  'without claims': ({ volumes }) =>
    volumes.push(
      ...Object.entries({
        emptyDir: { medium: 'Memory', sizeLimit: '1Ti' },
        hostPath: { path: '/data' },
        configMap: { name: 'none', optional: true },
        secret: { secretName: 'none', optional: true },
        downwardAPI: {},
        projected: {},
        nfs: { server: 'nfs.example', path: '/' },
        csi: { driver: DRIVER },
        ...(hasKubernetes(35) && { image: { reference: 'data:1' } }),
      }).map(([kind, source]) => ({ name: kind.toLowerCase(), [kind]: source })),
    ),
  'a disk that is in use on another node'(draft) {
    const source = draft.pick<object>(
      { iscsi: { targetPortal: 'disk.example', iqn: 'iqn.2001-04.com.example:disk', lun: 0 } },
      { rbd: { monitors: ['disk.example'], image: 'disk' } },
      { gcePersistentDisk: { pdName: 'disk' } },
      { awsElasticBlockStore: { volumeID: 'vol-1' } },
    );
    draft.volumes.push({ name: 'data', ...source });
    draft.neighbour(draft.decoy(), { volumes: draft.volumes });
  },
  ReadWriteOncePod: (draft) => bound(draft, 'ReadWriteOncePod'),
  'zone labels': (draft) => bound(draft, 'ReadWriteOnce', { [ZONE]: `other__${draft.node.name}` }),
  'shared with a neighbour'(draft) {
    bound(draft, draft.pick('ReadWriteOnce', 'ReadWriteMany', 'ReadOnlyMany'));
    draft.neighbour(draft.node, { volumes: draft.volumes }, { namespace: draft.namespace });
  },
  'the last that the node can attach'(draft) {
    const { name } = draft.node;
    const drivers = [{ name: DRIVER, nodeID: name, allocatable: { count: 1 } }];
    draft.add('storage.k8s.io/v1 CSINode', { name }, { spec: { drivers } });
    bound(draft);
  },
  'a free local volume'(draft) {
    storageClass(draft, STATIC, LATE);
    volume(draft);
    claim(draft);
    draft.decoy();
  },
  'provisioned at once'(draft) {
    storageClass(draft, DRIVER, 'Immediate');
    claim(draft);
  },
  'provisioned in allowedTopologies'(draft) {
    storageClass(draft, DRIVER, LATE, inZone(draft.node.name));
    claim(draft);
    draft.decoy();
  },
  'an ephemeral claim, provisioned at once': (draft) => ephemeral(draft, 'Immediate'),
  'an ephemeral claim, provisioned for the node': (draft) => ephemeral(draft, LATE),
};

const inZone = (zone: string) => ({
  allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: [zone] }] }],
});

const DRA = 'resource.k8s.io/v1';

/** Adds a class with two devices, and returns a request for one of them. */
function devices(
  draft: PodCase,
  reach: object = { nodeName: draft.node.name },
  ofClass: object = {},
) {
  const { own: name } = draft;
  const driver = `${name}.example.com`;
  const selectors = [{ cel: { expression: `device.driver == '${driver}'` } }];
  const pool = { name, generation: 1, resourceSliceCount: 1 };
  const spec = { driver, pool, ...reach, devices: [{ name: 'a' }, { name: 'b' }] };
  draft.add(`${DRA} DeviceClass`, { name }, { spec: { selectors, ...ofClass } });
  draft.add(`${DRA} ResourceSlice`, { name }, { spec });
  return { deviceClassName: name };
}

const claimFor = (request: object) => ({
  spec: { devices: { requests: [{ name: 'gpu', ...request }] } },
});

function byTemplate(draft: PodCase, request: object): void {
  const { id: name, namespace } = draft;
  draft.add(`${DRA} ResourceClaimTemplate`, { name, namespace }, { spec: claimFor(request) });
  draft.spec['resourceClaims'] = [{ name: 'gpu', resourceClaimTemplateName: name }];
}

const BY_CLAIM: Variants = {
  'a template': (draft) => byTemplate(draft, { exactly: { ...devices(draft), count: 2 } }),
  'all devices': (draft) =>
    byTemplate(draft, { exactly: { ...devices(draft), allocationMode: 'All' } }),
  'devices on the network': (draft) =>
    byTemplate(draft, {
      exactly: devices(
        draft,
        draft.pick<object>({ allNodes: true }, { nodeSelector: onNode(draft) }),
      ),
    }),
  firstAvailable(draft) {
    const one = { ...devices(draft), name: 'one' };
    byTemplate(draft, { firstAvailable: [{ ...one, name: 'many', count: 3 }, one] });
  },
  'a claim'(draft) {
    const { id: name, namespace } = draft;
    draft.add(`${DRA} ResourceClaim`, { name, namespace }, claimFor({ exactly: devices(draft) }));
    draft.spec['resourceClaims'] = [{ name: 'gpu', resourceClaimName: name }];
  },
};

const BY_NAME: Variants = {
  extendedResourceName(draft) {
    const extendedResourceName = `example.com/${draft.own}`;
    devices(draft, undefined, { extendedResourceName });
    draft.limits[extendedResourceName] = '1';
  },
};

export const DEVICES: Variants = {
  ...(hasKubernetes(34) && BY_CLAIM),
  ...(hasKubernetes(36) && BY_NAME),
};
