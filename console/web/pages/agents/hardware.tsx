import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import { amountText } from '../../../words/amounts.ts';
import { numberText } from '../../../words/numbers.ts';
import { Fact, Facts } from '../../parts/layout.tsx';
import { Empty } from '../../parts/states.tsx';
import { numaNodes } from './numaNodes.ts';

export function Hardware({ agent }: { readonly agent: AgentObject }) {
  const { hardware } = agent.status ?? {};
  if (hardware === undefined)
    return <Empty title="Not known yet">The node agent reports it when it starts.</Empty>;
  const { cpu, disks = [], kernel } = hardware;
  return (
    <>
      <Facts>
        {cpu === undefined ? null : (
          <Fact name="CPU">
            {cpu.model ?? cpu.vendor ?? 'unknown'}, {numberText(cpu.cores)} cores,{' '}
            {numberText(cpu.threads)} threads
          </Fact>
        )}
        {kernel === undefined ? null : <Fact name="Kernel">{kernel.release}</Fact>}
        {disks.length === 0 ? null : (
          <Fact name="Disks">
            {disks
              .map(
                ({ name, sizeBytes, rotational }) =>
                  `${name} ${amountText('disk', sizeBytes)}${rotational ? ', spinning' : ''}`,
              )
              .join('; ')}
          </Fact>
        )}
      </Facts>
      <div class="numa">
        {numaNodes(hardware).map(({ id, cpus, memoryBytes, devices }) => (
          <div key={id}>
            <h2>NUMA node {id}</h2>
            <p>
              CPUs {cpus}
              <br />
              {amountText('mem', memoryBytes)} memory
            </p>
            <ul>
              {devices.map((device) => (
                <li key={device}>{device}</li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </>
  );
}
