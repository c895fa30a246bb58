import { crashes, ms, partitions, pauses, type Scenario, scenario } from '../../../src/engine.ts'
import type { ProgramOptions } from '../../../src/entries/host.ts'
import { type MaelstromWorkload, maelstrom } from '../../../src/entries/maelstrom.ts'

/** An example program for a workload, and the options that enable its bugs. */
interface Solution {
  readonly workload: MaelstromWorkload
  readonly file: string
  readonly property: string
  readonly bugs: readonly ProgramOptions[]
}

const defineSolutions = (
  workloads: MaelstromWorkload[],
  file: string,
  property: string,
  ...bugs: ProgramOptions[]
) => workloads.map((workload) => ({ workload, file, property, bugs }))

const blind = { args: ['--blind'] }

export const solutions: readonly Solution[] = [
  ...defineSolutions(['echo'], 'ids', 'echoes are true'),
  ...defineSolutions(['unique-ids'], 'ids', 'ids are unique', { args: ['--counting'] }),
  ...defineSolutions(['broadcast', 'g-set'], 'broadcast', 'all that was added reaches every node', {
    args: ['--once'],
  }),
  ...defineSolutions(['g-counter', 'pn-counter'], 'counter', 'every node ends with the sum', blind),
  ...defineSolutions(['kafka'], 'logs', 'intact logs', blind),
  ...defineSolutions(
    ['lin-kv'],
    'transactions',
    'linearizability',
    { env: { SERVICE: 'seq-kv' } },
    { env: { SERVICE: 'lww-kv' } },
  ),
  ...defineSolutions(
    ['txn-list-append', 'txn-rw-register'],
    'transactions',
    'strict-serializable',
    blind,
  ),
]

export function createScenario(
  { workload, file }: Solution,
  program: ProgramOptions = {},
  operations = 15,
): Scenario {
  const [every, lastFor] = [ms(150), [ms(5), ms(100)] as const]
  return scenario({
    title: workload,
    ...maelstrom(`../../../examples/maelstrom/${file}.js`, {
      workload,
      program,
      operations,
      duration: ms(400),
      timeout: ms(150),
    }),
    // The broadcast keeps what it knows in memory.
    faults: [
      partitions({ every, lastFor }),
      pauses({ every, lastFor }),
      ...(file === 'broadcast' ? [] : [crashes({ every, downFor: [ms(1), ms(5)] })]),
    ],
  })
}
