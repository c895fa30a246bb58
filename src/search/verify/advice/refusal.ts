// A refusal names all objections to a model, so that the user does not meet them one at a time.
// Those to its code appear only when it runs, so a few random walks look for them. In these walks, a
// node that reads the time or makes a wide draw goes on, and any other refused step does nothing.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { Random } from '../../../simulator/kernel/random.ts'
import { hasExternalNodes } from '../../../simulator/simulation/scenario/event-cost.ts'
import { formatObjections } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import type { SuccessorVisitor } from '../states/next-state.ts'
import { createEffects } from '../states/nodes/recording-context.ts'
import { compileCondition } from '../states/properties/state-properties.ts'
import { type SearchSetup, TransitionSystem } from '../states/transition-system.ts'

const walkCount = 20
const stepsPerWalk = 100
const handlerRunsMax = 1_000

/** Returns an error with the known objections, and those that the walks find. */
export function createRefusal(known: readonly UsageError[], setup: SearchSetup): UsageError {
  const ids = new Set(Object.keys(setup.scenario.nodes))
  // One line of code is refused at several nodes, and with several values.
  const generalize = (message: string) =>
    message
      .split(' ')
      .filter((word) => !ids.has(word))
      .join(' ')
      .replace(/\d+/g, '')
  const further = new Map<string, string>()
  surveyCode(setup, ({ message }) => getOrCreate(further, generalize(message), () => message))
  for (const { message } of known) further.delete(generalize(message))
  const messages = [...known.map(({ message }) => message), ...further.values()]
  const cause = known[0]!
  if (messages.length === 1) return cause
  return new UsageError(formatObjections(messages), { code: cause.code, cause })
}

function surveyCode(setup: SearchSetup, report: (objection: UsageError) => void): void {
  // Their steps are slow, and a program that has failed once would only add errors that follow.
  if (hasExternalNodes(setup.scenario)) return
  const attempt = <Result>(action: () => Result): Result | null => {
    try {
      return action()
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      report(error)
      return null
    }
  }
  attempt(() => {
    const system = new TransitionSystem(setup, [])
    const { local } = system
    const { run } = local
    local.runner.tolerateUnsupported(report)
    local.run = (state, ...rest) => {
      const outcome = attempt(() => run(state, ...rest))
      const next = local.locals.values[state]!
      // The choices so far must be reported again, or the step would seem to be impure.
      const draws = local.runner.getLastDraws(next.node)
      return (
        outcome ?? { next, sent: [], effects: { ...createEffects([], 0), draws }, violations: [] }
      )
    }
    walkRandomly(system, setup)
  })
}

function walkRandomly(system: TransitionSystem, { bounds }: SearchSetup): void {
  const within = compileCondition('within', bounds.within, system.configurations)
  const random = new Random('objections')
  const collect = (visit: (visitor: SuccessorVisitor) => void) => {
    const vectors: Int32Array[] = []
    visit({ found: ({ vector }) => vectors.push(vector.slice()), stayed() {} })
    return vectors.filter((vector) => within === null || within.check(vector, -1) === null)
  }
  const initial = collect((visitor) => system.visitInitial(visitor))
  for (let walk = 0; walk < walkCount; walk++) {
    let candidates = initial
    for (let step = 0; step < stepsPerWalk && candidates.length > 0; step++) {
      if (system.local.runner.runs > handlerRunsMax) return
      const vector = random.pick(candidates)
      candidates = collect((visitor) => system.expand(vector, 0, 0, 0, visitor))
    }
  }
}
