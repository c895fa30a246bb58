// A call must end when its signal fires, but its method shows only later, or never, how it reacts.
// So once the reaction is needed, a run becomes a probe: it finds out, is abandoned, and the test
// starts again with that knowledge.

import { seconds } from '../../../../simulator/kernel/time.ts'
import { type Incarnation, wakeUpTimer } from '../../node/incarnation.ts'
import { runWithOwner } from '../../run/ownership.ts'
import type { AbortReaction, FakeDiscoveries } from '../fake-discoveries.ts'
import type { SignalUse } from './signal-use.ts'

/** A method that has not ended by then ignores its signal. */
const probeTime = seconds(60)

/** A lock or a queue may use its signal only if it must wait, as it does after enough calls. */
const repetitionsMax = 16

export const ignoresSignal: AbortReaction = { kind: 'ignores' }

/** Records the result of `findReaction` under `name`, and abandons the run. */
export function startProbe(
  name: string,
  discoveries: FakeDiscoveries,
  server: Incarnation,
  findReaction: () => Promise<AbortReaction>,
): void {
  const { run } = server
  const restartCause = discoveries.requestRestart(name)
  const finish = (reaction: AbortReaction) => {
    if (run.isOver) return
    discoveries.abortReactions.set(name, reaction)
    run.refuse(restartCause)
  }
  // The run may end before the probe does.
  discoveries.abortReactions.set(name, ignoresSignal)
  runWithOwner(server, () => {
    server.setTimer(wakeUpTimer, probeTime, () => finish(ignoresSignal))
    findReaction().then(finish)
  })
}

/** Describes how a method ends, on the assumption that its signal is the cause. */
export function awaitReaction(
  outcome: Promise<unknown>,
  signal: AbortSignal,
): Promise<AbortReaction> {
  return outcome.then(
    () => ({ kind: 'resolves' }),
    (error) => ({ kind: 'rejects', error, reason: signal.reason }),
  )
}

/** Runs a method with a signal that has fired. The first execution that sees this gives the result. */
export function repeatMethod(
  apply: () => unknown,
  createUse: () => SignalUse,
): Promise<AbortReaction> {
  return new Promise((resolve) => {
    const executions: Promise<unknown>[] = []
    while (executions.length < repetitionsMax) {
      const use = createUse()
      use.callsLateListeners = true
      const outcome = use.observe(async () => await apply())
      executions.push(
        awaitReaction(outcome, use.shown).then((reaction) => use.hasSeenAbort && resolve(reaction)),
      )
      if (use.hasSeenAbort) break
    }
    Promise.all(executions).then(() => resolve(ignoresSignal))
  })
}
