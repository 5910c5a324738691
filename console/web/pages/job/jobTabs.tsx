import type { ComponentChildren } from 'preact';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { type Part, Tabs } from '../../parts/tabs.tsx';
import { YamlView } from '../../parts/yaml/yamlView.tsx';
import type { StatusHistory } from './entriesOfStatus.ts';
import { Timeline } from './timeline.tsx';

/** Tabs of a job: tasks, timeline, kind-specific tabs and YAML. */
export const JobTabs = (props: {
  readonly job: string;
  readonly object: KubeObject;
  readonly status: StatusHistory;
  readonly first: Part;
  readonly more?: readonly Part[];
  readonly children?: ComponentChildren;
}) => (
  <Tabs
    of={[
      props.first,
      {
        name: 'timeline',
        title: 'Timeline',
        show: () => <Timeline job={props.job} status={props.status} />,
      },
      ...(props.more ?? []),
      { name: 'yaml', title: 'YAML', show: () => <YamlView object={props.object} /> },
    ]}
  >
    {props.children}
  </Tabs>
);
