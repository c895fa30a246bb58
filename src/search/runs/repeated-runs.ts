// Finds two things that a simulation allows and real machines do not: a variable outside the nodes'
// states, and the comparison of a received object by identity. A run that has passed is repeated
// twice with the deep hash, the second time with copied messages. A variable that keeps changing, or
// an identity, makes the two differ. A variable that is set once makes them differ from the run.
// The first repetition also checks the properties' memories; see `memory-guard.ts`. If a handler
// returns some fields of its state in it, `result-guard.ts` decides whether that is a lost update.

import { ValueHash } from '../../simulator/data/value-hash.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { watchPartialResults } from '../../simulator/node/step.ts'
import { withMemoryGuard } from '../../simulator/simulation/isolation/memory-guard.ts'
import { checkPartialResults } from '../../simulator/simulation/isolation/result-guard.ts'
import {
  hasOnlyModelledNodes,
  type Scenario,
} from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'

/** Only the start of a longer run is repeated. */
const repeatedEventsMax = 50_000

/**
 * Does nothing if the run has real code or an external program. Those get copies of their messages,
 * and may put data into them that no seed decides.
 * @throws UsageError if a repetition differs, a node changes the memory of a property, or a handler
 *   returns an update.
 */
export function compareWithRepetitions(declared: Scenario, run: Run): void {
  const { plan } = run
  const scenario = selectVariant(declared, plan)
  if (!hasOnlyModelledNodes(scenario)) return
  const isWhole = run.events <= repeatedEventsMax
  const limited = isWhole ? scenario : { ...scenario, events: repeatedEventsMax }
  const repeat = (subject: Scenario, messages: 'trusted' | 'copied') =>
    simulate(subject, { plan, messages, deepHash: 'exact' })

  const outcome = isWhole && hashOutcome(run)
  let hasPartialResult = false
  const repeated = watchPartialResults(
    () => {
      hasPartialResult = true
    },
    () => repeat({ ...limited, holds: scenario.holds.map(withMemoryGuard) }, 'trusted'),
  )
  if (isWhole && hashOutcome(repeated) !== outcome) throw createVariableError(run)
  if (hasPartialResult)
    checkPartialResults((interceptor) =>
      simulate(limited, { plan, messages: 'trusted', interceptor }),
    )
  // Properties may compare by identity, and must not end these runs.
  const unchecked = { ...limited, holds: [], violates: [], reaches: [] }
  const copy = (subject: Scenario) => repeat(subject, 'copied').hash
  if (copy(limited) === repeated.hash) return
  const { hash } = repeat(unchecked, 'trusted')
  if (repeat(unchecked, 'trusted').hash !== hash) throw createVariableError(run)
  if (copy(unchecked) !== hash) throw createIdentityError(run)
}

/** What can be compared of a run without the deep hash. */
function hashOutcome({ events, endedAt, stats, states, history }: Run): number {
  return new ValueHash(true).hash([events, endedAt, stats.messages, { ...states }, history])
}

function createVariableError({ plan }: Run): UsageError {
  return new UsageError(
    `Expected the seed ${plan.seed} to give the same run again, but its repetition differs. Something outlives a run, such as a variable of a module that a handler changes. Real nodes would not share it, and a crash would reset it. Keep it in the node's state. Or a handler uses a random or clock function that it has imported by name, such as randomUUID of node:crypto; use ctx.random or ctx.now. lightcone run --check-determinism names the first event that differs.`,
  )
}

function createIdentityError({ plan }: Run): UsageError {
  return new UsageError(
    `Expected nodes to compare objects by value, but the run of the seed ${plan.seed} changes if its messages are copied, as a real network copies them. A handler depends on the identity of an object in a message, as with ===, includes or a Set. Compare an id or the fields instead.`,
  )
}
