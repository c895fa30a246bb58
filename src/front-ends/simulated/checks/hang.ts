import { refuseSharedQueue } from '../../../real-code/inline/body/dropped-timers.ts'
import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import { thenableAdvice } from '../../../real-code/inline/node/incarnation.ts'
import {
  describeBusyConnections,
  realClientCheck,
} from '../../../real-code/inline/real-sockets/real-client-check.ts'
import {
  identifyAwait,
  listPendingAwaits,
  type PendingAwait,
} from '../../../real-code/inline/report/pending-awaits.ts'
import { testNodeName } from '../../../real-code/inline/run/run-state.ts'
import { formatFrame } from '../../../real-code/inline/stack-frames.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import { ignoreAsyncWork } from '../../../simulator/simulation/isolation/async-work.ts'

/**
 * Checks a run whose body has not returned, and refuses it if the cause is outside the simulation.
 * @returns The violation's message, or `null` if one of `requiredAwaits` is not pending.
 */
export function checkHang(
  run: TestRun,
  endedAt: Micros,
  requiredAwaits: readonly string[] = [],
): string | null {
  const awaits = listPendingAwaits(run.state)
  const pending = new Set(awaits.map(identifyAwait))
  const isSameHang = requiredAwaits.every((required) => pending.has(required))
  const message = isSameHang ? describeHang(run, awaits, endedAt) : null
  run.state.refusal ??= realClientCheck?.explainFailure() ?? null
  ignoreAsyncWork(() => refuseSharedQueue(run))
  return message
}

function describeHang(run: TestRun, awaits: readonly PendingAwait[], endedAt: Micros): string {
  const isExtended = endedAt < run.scenario!.until && run.control.getCallFaults()?.endsBy !== null
  const limit = `the option until${isExtended ? ', extended for the faults' : ''}`
  const lines = [`The test is still waiting after ${formatTime(endedAt)} (${limit}).`]
  for (const { node, frame, since, isExternal } of awaits)
    lines.push(
      `${node} waits at ${formatFrame(frame)} since ${formatTime(since)}` +
        (isExternal ? ', for a promise from outside this run; await it before simulated()' : ''),
    )
  for (const { name, isAlive, result } of run.incarnations.values())
    if (!isAlive) lines.push(`${name} is down`)
    else if (result === null && name !== testNodeName)
      lines.push(`${name} is still starting: its function has not returned. ${thenableAdvice}`)
  return [...lines, ...describeBusyConnections()].join('\n')
}
