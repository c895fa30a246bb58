import { describeFault } from '../../faults/describe.ts'
import type { Fault } from '../../faults/fault.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import type { Server } from '../../protocols/raft/state.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { rewind, simulate } from '../../simulation/simulate.ts'

/** What two clients of Raft were answered, and as what the server saw itself that did; a line each, faults in between. */
export function demoStory(scenario: Scenario, plan: Plan): string[] {
  const { trace, history } = simulate(scenario, { plan, record: true })
  const rows: { readonly at: Micros; readonly what: string; readonly by?: string }[] = []
  for (const { kind, at, cause, detail } of trace!.events) {
    if (kind === 'fault') rows.push({ at, what: describeFault(detail as Fault) })
    if (kind !== 'return' || cause === null) continue
    const server = trace!.events.at(cause)!.peer!
    const { role, currentTerm } = rewind(trace!, at)[server] as Server
    const { process, input, output } = history[(detail as { operation: number }).operation]!
    const { f, key, value } = input as { f: string; key: string; value?: unknown }
    const what = `${process} ${f}s ${key} = ${String(value ?? output) || 'nothing'}`
    rows.push({ at, what, by: `${server}, ${role.type} of term ${currentTerm}` })
  }
  const width = Math.max(...rows.map(({ what, by }) => (by === undefined ? 0 : what.length)))
  return rows.map(({ at, what, by }) => {
    const time = formatTime(at).padStart(6)
    return by === undefined ? `${time}  ${what}` : `${time}  ${what.padEnd(width)}  answered by ${by}`
  })
}
