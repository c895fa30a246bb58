import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import type {
  InterceptedEvent,
  Interceptor,
  SendArguments,
} from '../../../simulator/simulation/interceptor.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import type { FaultModel } from '../../fault-model/fault-model.ts'
import { redrawWorkload } from '../../fault-model/workload-limits.ts'
import { isInlineTest } from '../../runs/base-plan.ts'
import { createGuidedBasePlan } from '../base-plan.ts'
import { findGlue, listStepKinds, mayHaveGlue, type StepKind } from '../glue/glue-steps.ts'

/** How a scenario's nodes communicate without generated crashes and network faults. */
export interface TrafficProfile {
  /** Whether they send any message outside a connection. Only those can be lost or reordered. */
  readonly hasDatagrams: boolean
  /** For how long faults can matter, in µs. An inline test usually ends long before its limit. */
  readonly horizon: Micros | undefined
  /** Whether they fall silent early, as after the one decision of a consensus protocol. */
  readonly settlesEarly: boolean
  /** The types of message that some step sends to several servers. */
  readonly broadcasts: readonly string[]
  /** The broadcasts that result from a message and get no response, such as that of a decision. */
  readonly announcements: readonly string[]
  /** The kinds of step of the glue nodes that may crash, but that other strategies would seldom hit. */
  readonly glueSteps: readonly StepKind[]
}

type ProfileOptions = { readonly until: Micros }

export const profileSeed = 'traffic profile'

/** One workload may be empty, or lack a kind of operation. */
const glueProfileRuns = 4

/** Faults make a test's body wait, so it gets as much longer as `sim.endFaults` would make it. */
const bodyExtension = seconds(2)

/** Executes one run without generated crashes and network faults, up to `until` (in µs). */
export function profileTraffic(faultModel: FaultModel, options: ProfileOptions): TrafficProfile {
  const { scenario } = faultModel
  let hasDatagrams = false
  let lastSentAt = 0
  const recordSend = () => {
    if (simulation.components.transmission.faultsStoppedAt === null) lastSentAt = simulation.now
  }
  const observer = new BroadcastObserver(scenario)
  const simulation: Simulation = new Simulation(
    { ...scenario, holds: [] },
    {
      ...options,
      plan: createGuidedBasePlan(faultModel, profileSeed),
      messages: 'trusted',
      interceptor: observer,
      // A delivery policy that only observes.
      fates: {
        next(from, to) {
          hasDatagrams ||= from !== to
          recordSend()
          return null
        },
        onConnectionSend: recordSend,
      },
    },
  )
  simulation.run()
  const horizon = findHorizon(simulation)
  return {
    hasDatagrams,
    horizon,
    settlesEarly: lastSentAt < (horizon === undefined ? options.until / 8 : horizon / 2),
    broadcasts: [...observer.broadcasts],
    announcements: observer.listAnnouncements(),
    glueSteps: mayHaveGlue(faultModel) ? profileGlue(faultModel, options) : [],
  }
}

/** Counts the steps of the glue in several runs, as a mean for one. */
function profileGlue(faultModel: FaultModel, options: ProfileOptions): StepKind[] {
  const { scenario, templates } = faultModel
  const base = createGuidedBasePlan(faultModel, profileSeed)
  const sent = Array.from({ length: glueProfileRuns }, (_, number) => {
    const plan = redrawWorkload(scenario, base, `${profileSeed} ${number}`)
    return simulate(
      { ...scenario, holds: [] },
      { ...options, plan, messages: 'trusted', recordSent: true },
    ).sent!
  }).flat()
  const mayCrash = new Set(
    templates.listTargets('crash').map((id) => scenario.nodes[id]!.definition.kind),
  )
  return findGlue(faultModel, sent)
    .filter(({ nodeKind, needsAim }) => needsAim && mayCrash.has(nodeKind))
    .flatMap(listStepKinds)
    .map((step) => ({ ...step, count: Math.ceil(step.count / glueProfileRuns) }))
}

/** Returns `undefined` unless the body of an inline test has ended the faults or the run. */
function findHorizon({ components, scenario, now }: Simulation): Micros | undefined {
  const { transmission, checker } = components
  const hasReturned = isInlineTest(scenario) && checker.isCompletedEarly
  return transmission.faultsStoppedAt ?? (hasReturned ? now + bodyExtension : undefined)
}

/** Observes which messages to servers are broadcast, and which cause further ones. */
class BroadcastObserver implements Interceptor {
  readonly broadcasts = new Set<string>()
  /** The types that are sent without a timer, unlike heartbeats. */
  private readonly resultTypes = new Set<string>()
  private readonly answeredTypes = new Set<string>()
  private readonly isServer: readonly boolean[]
  private readonly nodes: readonly string[]
  /** The event of the current step. */
  private event: InterceptedEvent | null = null
  /** The last message of the current step. */
  private lastSent: { readonly from: number; readonly to: number; readonly type: string } | null =
    null

  constructor({ nodes }: Scenario) {
    this.nodes = Object.keys(nodes)
    this.isServer = Object.values(nodes).map(({ definition }) => !definition.client)
  }

  listAnnouncements(): string[] {
    return [...this.broadcasts].filter(
      (type) => this.resultTypes.has(type) && !this.answeredTypes.has(type),
    )
  }

  handle(_instance: unknown, event: InterceptedEvent, proceed: () => void): void {
    this.event = event
    this.lastSent = null
    proceed()
    this.event = null
  }

  send(...[{ index: from }, to, type, message]: SendArguments): AnyMessage {
    const { event, lastSent } = this
    if (from === to) return message
    // Passing a decision on to a waiting client is not a response.
    if (event?.type === 'deliver' && (this.isServer[to] || this.nodes[to] === event.from))
      this.answeredTypes.add(event.name)
    if (!this.isServer[to]) return message
    if (lastSent?.from === from && lastSent.type === type && lastSent.to !== to)
      this.broadcasts.add(type)
    if (event !== null && event.type !== 'timeout') this.resultTypes.add(type)
    this.lastSent = { from, to, type }
    return message
  }
}
