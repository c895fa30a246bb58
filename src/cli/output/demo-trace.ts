import type { Server } from '../../protocols/raft/state.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { rewind, simulate } from '../../simulator/simulation/simulate.ts'

/**
 * Runs a plan (a run's inputs) for `lightcone demo`. Returns one line per fault and per client
 * response, with the role and term of the responding Raft server.
 */
export function formatDemoTimeline(scenario: Scenario, plan: Plan): string[] {
  const { trace, history } = simulate(scenario, { plan, record: true })
  const rows: { readonly at: Micros; readonly description: string; readonly responder?: string }[] =
    []
  for (const { kind, at, cause, detail } of trace!.events) {
    if (kind === 'fault') rows.push({ at, description: describeFault(detail as Fault) })
    if (kind !== 'return' || cause === null) continue
    // The event that caused the client's return is the delivery of a response from `peer`.
    const server = trace!.events.at(cause)!.peer!
    const { role, currentTerm } = rewind(trace!, at)[server] as Server
    const { process, input, output } = history[(detail as { operation: number }).operation]!
    // `f` is the operation's name, `read` or `write`.
    const { f, key, value } = input as { f: string; key: string; value?: unknown }
    const description = `${process} ${f}s ${key} = ${String(value ?? output) || 'nothing'}`
    rows.push({ at, description, responder: `${server}, ${role.type} of term ${currentTerm}` })
  }
  const width = Math.max(
    ...rows.map(({ description, responder }) => (responder === undefined ? 0 : description.length)),
  )
  return rows.map(({ at, description, responder }) => {
    const time = formatTime(at).padStart(6)
    return responder === undefined
      ? `${time}  ${description}`
      : `${time}  ${description.padEnd(width)}  answered by ${responder}`
  })
}
