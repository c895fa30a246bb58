import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Delay } from '../../../simulator/faults/delay.ts'
import { describeFault } from '../../../simulator/faults/describe.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'

const getFilter = ({ message, from, to }: Delay) => JSON.stringify([message, from, to])

/** One of the test's own `delayMessages` faults in one run. */
export interface DelayUse {
  readonly filter: string
  readonly text: string
  readonly hasSelected: boolean
}

export function listDelayUses({ control, injectedFaults, scenario }: TestRun): DelayUse[] {
  const listed = scenario?.faults.map((source) => (source as { fault?: Fault }).fault) ?? []
  const own = [...listed, ...injectedFaults].filter((it) => it?.type === 'delay').map(getFilter)
  return [...control.delays.begun]
    .filter(({ fault }) => own.includes(getFilter(fault)))
    .map(({ fault, counts }) => ({
      filter: getFilter(fault),
      text: describeFault(fault),
      hasSelected: counts.size > 0,
    }))
}

/** Finds the test's own `delayMessages` faults that select no message in any run. */
export class IdleFaults {
  private readonly uses = new Map<string, { text: string; count: number; hasSelected: boolean }>()

  add({ filter, text, hasSelected }: DelayUse): void {
    const use = getOrCreate(this.uses, filter, () => ({ text, count: 0, hasSelected }))
    use.count++
    use.hasSelected ||= hasSelected
  }

  /** Leaves out faults that few seeds have, such as those on a random link. */
  describe(seedCount: number): string[] {
    return [...this.uses.values()]
      .filter(({ count, hasSelected }) => !hasSelected && seedCount > 1 && count >= seedCount)
      .map(
        ({ text }) =>
          `The fault '${text}' selected no message in any run. A message's type is what the option messageType returns, or its top-level field type, or else 'message' or 'reply'; other data on a socket has the type 'DATA'.`,
      )
  }
}
