import {
  NAMESPACE_ADMIT,
  NAMESPACE_ADMIT_SINCE,
  NAMESPACE_ROLE,
} from '../../../../common/model/guest.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { PARAMETERS_NAME, STAGE_LABEL } from '../../../../common/model/stages/names.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import {
  CONFIG_MAPS,
  NAMESPACES,
  ROLE_BINDINGS,
  SERVICES,
} from '../../../../common/schema/kubeKinds.ts';
import { API_VERSION, STAGES, type StageObject } from '../../../../common/schema/mezzoKinds.ts';
import { findObject } from '../../runtime/findObject.ts';
import type { AliasWrite } from './decideAliases.ts';
import { isKeptByStage } from './rules/facts.ts';
import type { StageFault } from './rules/stageChecks.ts';
import type { StageConfig } from './stageConfig.ts';

/** The chart's RBAC rules name it. */
const OWNER_BINDING = 'mezzo-stage-owner';

/** Writes the objects of one stage. Every write can be repeated. */
export class StageWrites {
  readonly #kube: KubeApi;
  readonly #stage: StageObject;

  constructor(kube: KubeApi, stage: StageObject) {
    this.#kube = kube;
    this.#stage = stage;
  }

  async createNamespace({ namespaceLabels }: StageConfig): Promise<void> {
    const { name, ownerReferences } = this.#metadata(this.#stage.metadata.name);
    const { role = '', owner = '' } = this.#stage.spec;
    // The chart's policy lets the operator bind only this owner, and only with this label.
    const labels = { ...namespaceLabels, [STAGE_LABEL]: name };
    const annotations = { [NAMESPACE_ROLE]: role, 'mezzo.dev/stage-owner': owner };
    const metadata = { name, labels, annotations, ownerReferences };
    await this.#kube.create(NAMESPACES, { apiVersion: 'v1', kind: 'Namespace', metadata });
  }

  /** Labels a namespace that was created without the label. Its present Pods stay as they are. */
  async manageNamespace({ metadata }: KubeObject, config: StageConfig, nowMs: number) {
    const { name, resourceVersion, labels } = metadata;
    if (config.namespaceLabels[NAMESPACE_ADMIT] !== 'true' || labels?.[NAMESPACE_ADMIT]) return;
    const annotations = { [NAMESPACE_ADMIT_SINCE]: isoTime(nowMs) };
    await this.#kube.patch(NAMESPACES, { name }, 'merge', {
      metadata: { resourceVersion, labels: { [NAMESPACE_ADMIT]: 'true' }, annotations },
    });
  }

  async bindOwner(owner: string, { ownerRole }: StageConfig): Promise<void> {
    if ((await this.#find(ROLE_BINDINGS, OWNER_BINDING)) !== undefined) return;
    const apiGroup = ROLE_BINDINGS.group;
    await this.#createNamed(ROLE_BINDINGS, OWNER_BINDING, {
      apiVersion: `${apiGroup}/v1`,
      roleRef: { apiGroup, kind: 'ClusterRole', name: ownerRole },
      subjects: [{ apiGroup, kind: 'User', name: owner }],
    });
  }

  async setParameters(data: Readonly<Record<string, string>>): Promise<StageFault | undefined> {
    const found = await this.#find<KubeObject & { readonly data?: object }>(
      CONFIG_MAPS,
      PARAMETERS_NAME,
    );
    if (found === undefined)
      await this.#createNamed(CONFIG_MAPS, PARAMETERS_NAME, { apiVersion: 'v1', data });
    else if (!isKeptByStage(found))
      return {
        reason: 'ConfigMapTaken',
        message: `the ConfigMap ${PARAMETERS_NAME} exists and was not created for this stage; move its values to spec.parameters, and delete it`,
      };
    else if (!equalJson(found.data ?? {}, data))
      await this.#kube.update(CONFIG_MAPS, { ...found, data });
    return undefined;
  }

  /** A change names the version that it was decided from, so it never hits a user's Service. */
  async writeAlias(write: AliasWrite): Promise<void> {
    if (write.kind === 'create') {
      const spec = { type: 'ExternalName', externalName: write.target };
      await this.#kube.create(SERVICES, {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: this.#metadata(write.name),
        spec,
      });
      return;
    }
    const { service } = write;
    const { resourceVersion = '' } = service.metadata;
    if (write.kind === 'delete')
      return await this.#kube.delete(SERVICES, keyOf(service), { resourceVersion });
    const type = service.spec.type === 'ExternalName' ? 'ClusterIP' : service.spec.type;
    const patch =
      write.kind === 'retarget'
        ? { metadata: { resourceVersion }, spec: { externalName: write.target } }
        : {
            metadata: { resourceVersion, ownerReferences: null },
            spec: { type, externalName: null },
          };
    await this.#kube.patch(SERVICES, keyOf(service), 'merge', patch);
  }

  #find<T extends KubeObject>(ref: ResourceRef, name: string): Promise<T | undefined> {
    return findObject(this.#kube.get<T>(ref, { namespace: this.#stage.metadata.name, name }));
  }

  /** Uses server-side apply, because RBAC cannot restrict a POST to one name. */
  async #createNamed(ref: ResourceRef, name: string, content: object): Promise<void> {
    const object = { ...content, kind: ref.kind, metadata: this.#metadata(name) };
    await this.#kube.patch(ref, keyOf(object), 'apply', object, { fieldManager: 'mezzo' });
  }

  #metadata(name: string) {
    const { name: stage, uid = '' } = this.#stage.metadata;
    const owner = {
      apiVersion: API_VERSION,
      kind: STAGES.kind,
      name: stage,
      uid,
      controller: true,
    };
    return { name, namespace: stage, ownerReferences: [owner] };
  }
}
