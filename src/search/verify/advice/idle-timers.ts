// Finds the periodic timers that a bound stopped before they had an effect, such as a tick that
// retries on its third firing. Each shard reports what its own steps did, and knows the node states
// of all shards.
//
// A count of ticks is a change of state, so that alone is no effect. Nor is what a node may repeat
// on every tick once it has stopped counting: an output, or a message without a change of state.

import { getOrCreate, groupBy } from '../../../simulator/data/collections.ts'
import { createNotExercised, type Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { isChoice } from '../states/nodes/draws.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'

/**
 * - `acts`: it makes a choice, sets another timer, or sends a message and changes the node.
 * - `repeats`: it only sends a message.
 * - `counts`: it only changes the state, and sets itself again.
 * - `waits`: it only sets itself again.
 * - `ends`: it sends nothing, and sets no timer.
 */
type Firing = 'acts' | 'repeats' | 'counts' | 'waits' | 'ends'

/** What the timers of one name did at one node. */
export interface TimerUse {
  readonly node: string
  readonly kind: string
  readonly name: string
  readonly firings: Set<Firing>
  /** The hashes of the node's states in which it is set, but never fired. */
  readonly stoppedIn: Set<number>
}

/** Returns nothing unless a bound limits timers. */
export function listTimerUses(local: LocalStates, { timeouts, clock }: VerifyBounds): TimerUse[] {
  if (timeouts === undefined && clock === undefined) return []
  const { locals, timers, transitions } = local
  const uses = new Map<string, TimerUse>()
  const findUse = (state: number, timer: number) => {
    const { node } = locals.values[state]!
    const name = timers.getName(timer)
    return getOrCreate(uses, `${node} ${name}`, () => ({
      node: local.ids[node]!,
      kind: local.getSpec(node).kind,
      name,
      firings: new Set<Firing>(),
      stoppedIn: new Set<number>(),
    }))
  }
  for (const [state, pending] of locals.timersByState.entries())
    for (const timer of pending) findUse(state, timer).stoppedIn.add(locals.high.items[state]!)
  for (let transition = 0; transition < transitions.size; transition++) {
    const stimulus = local.decodeInput(local.inputs.items[transition]!)
    if (stimulus.type !== 'timer') continue
    const state = local.sources.items[transition]!
    const use = findUse(state, timers.intern(stimulus.label))
    use.stoppedIn.delete(locals.high.items[state]!)
    use.firings.add(classifyFiring(local, transition, stimulus.label))
  }
  return [...uses.values()]
}

function classifyFiring(local: LocalStates, transition: number, label: string): Firing {
  const { sent, settings, draws } = local.transitionEffects[transition]!
  const changesNode = local.transitions.next(transition) !== local.sources.items[transition]
  if (draws.some(isChoice) || settings.some((other) => other !== label)) return 'acts'
  if (sent.length > 0) return changesNode ? 'acts' : 'repeats'
  if (settings.length === 0) return 'ends'
  return changesNode ? 'counts' : 'waits'
}

/** @param uses Those of all shards of a complete search. */
export function describeIdleTimers(
  uses: readonly TimerUse[],
  { timeouts, clock, within }: VerifyBounds,
): Diagnostic[] {
  const idle = [...groupBy(uses, ({ node, name }) => `${node} ${name}`).values()]
    .filter(isStoppedIdle)
    .map(([first]) => first!)
  const limits = [timeouts !== undefined && 'verify.timeouts', clock && 'verify.clock.until']
  const bound = limits.filter(Boolean).join(' or ') + (within ? ', or widen verify.within' : '')
  return [...groupBy(idle, ({ kind, name }) => `${kind}/${name}`)].map(([subject, group]) => {
    const nodes = group.map(({ node }) => node).sort()
    return createNotExercised(
      `${subject}/periodic`,
      `the periodic timer '${group[0]!.name}' of ${nodes.join(', ')}, which a bound stopped before it led to a new message (if it acts after several periods, raise ${bound})`,
    )
  })
}

function isStoppedIdle(byShard: readonly TimerUse[]): boolean {
  const has = (firing: Firing) => byShard.some(({ firings }) => firings.has(firing))
  const isIdle = !has('acts') && (has('counts') || (has('waits') && !has('repeats')))
  const isStopped = (state: number) => byShard.every(({ stoppedIn }) => stoppedIn.has(state))
  return isIdle && [...byShard[0]!.stoppedIn].some(isStopped)
}
