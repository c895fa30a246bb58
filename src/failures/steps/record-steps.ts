import { LinkTable } from '../../search/fault-model/link-table.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { PinnedTimers } from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { type StepList, toStepName } from './step.ts'
import { type StepInput, StepTracker, type UntrackedFeature } from './step-tracker.ts'

/** The steps of an ordinary run. Their ids count from 1. */
export interface RecordedSteps extends StepList {
  readonly run: Run
  /** The names of all its messages, timers and jobs. */
  readonly names: readonly string[]
  /** The messages that left their senders, by `toStepKey`. */
  readonly sent: ReadonlyMap<string, SentMessage>
}

/** Runs a plan, and lists its steps. Returns `null` if some of its events cannot be named. */
export function recordSteps(scenario: Scenario, plan: Plan): RecordedSteps | null {
  const recorded = trackSteps(scenario, plan)
  return typeof recorded === 'string' ? null : recorded
}

/** An invariant may apply only once the body of its test has got somewhere, or has ended the faults. */
function mayPresupposeProgress({ scenario, violations, components }: Simulation): boolean {
  const isBrokenByBody = scenario.nodes[violations[0]?.node ?? '']?.definition.isDriver === true
  return isBrokenByBody || components.transmission.faultsStoppedAt !== null
}

/** Like `recordSteps`, but says why a run has no list of steps. */
export function trackSteps(
  scenario: Scenario,
  plan: Plan,
): RecordedSteps | UntrackedFeature | 'final check' {
  const tracker = new StepTracker()
  const simulation = new Simulation(scenario, {
    plan,
    messages: 'trusted',
    recordSent: true,
    interceptor: tracker,
    timers: {
      next(node, name, key, drawn, range): number {
        tracker.onTimerSet(node, name, key, range)
        return pinnedTimers.next(node, name, key, drawn, range)
      },
    },
  })
  const pinnedTimers = new PinnedTimers(plan.timers ?? [], simulation.nodes)
  tracker.attach(simulation)
  const run = simulation.run()
  if (tracker.untracked !== null) return tracker.untracked
  if (mayPresupposeProgress(simulation)) return 'final check'
  const sent = new Map<string, SentMessage>()
  for (const each of run.sent!) {
    const tracked = tracker.messages.get(each.message)
    if (tracked === undefined || each.damage !== undefined) return 'foreign messages'
    sent.set(tracked.key, each)
  }
  const findStart = (input: StepInput) =>
    input.kind === 'timeout' ? input.setAt : sent.get(input.key)?.at
  const steps = tracker.taken.map(({ id, input, at, draws }) =>
    Object.assign(toStepName(input), { id, at, delay: at - (findStart(input) ?? at), draws }),
  )
  const delivered = new Set(tracker.taken.map(({ input }) => input))
  const links = new LinkTable(scenario, 'likely')
  const losses = [...tracker.messages.values()].filter((tracked) => {
    const departure = sent.get(tracked.key)
    if (departure === undefined || delivered.has(tracked)) return false
    const { latencyMax } = links.get(departure)
    return departure.arrivals.length === 0 || departure.at + latencyMax < run.endedAt
  })
  const names = [...new Set(tracker.listInputs().map(({ name }) => name))]
  return { plan, names, steps, losses: losses.map(toStepName), run, sent }
}
