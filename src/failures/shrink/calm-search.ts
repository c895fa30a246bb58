// In a large run, nearly every fault shifts the timing of the one that matters, and so seems needed.
// This search starts again instead of removing more. It notes which kinds of step of the glue nodes
// the remaining faults have hit, and makes aimed runs on a calm network, each with one of those hits.
//
// The aims take turns. Each round has another seed, and every other round another workload, since
// the original one may fit the bug only with the delays that the other faults caused.

import {
  AllowedFaults,
  hasMovableFaults,
  isMovable,
} from '../../search/fault-model/allowed-faults.ts'
import { redrawWorkload } from '../../search/fault-model/scenario-limits.ts'
import { ConfirmedRun, createVariant, type Variant } from '../../search/guided/confirmed-run.ts'
import {
  findGlue,
  type GlueTraffic,
  listStepKinds,
  mayHaveGlue,
  nameMessage,
} from '../../search/guided/glue/glue-steps.ts'
import type { AimAction, StepAim } from '../../search/guided/glue/step-aimer.ts'
import { aimAt } from '../../search/guided/strategy/strategy.ts'
import { runOverheads } from '../../search/runs/run-costs.ts'
import { getOriginalSeed, parseGuidedRunNumber } from '../../search/runs/run-name.ts'
import { groupBy, sortBy } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { getFaultContext, type Plan, redrawPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { createLinkTest } from '../schedules/named-sends.ts'
import { dependsOnEnd } from '../trials/silence.ts'
import { attemptTrial, TrialRunner } from '../trials/trial-runner.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'

/** The search's budget, in events. */
const costMax = 300_000
/** An aim that has missed this often is not the bug's, so few aims spend only a part of the budget. */
const roundsMax = 24
/** Unless the failure is found at the end, a run ends after this many times as long as it took. */
const durationFactor = 2

export class CalmSearch {
  /** How many runs it has made. */
  trialCount = 0
  private readonly declared: Scenario
  private readonly context: ShrinkContext
  private readonly best: BestPlan
  private readonly stop: () => boolean

  /** @param best Has the plan whose faults are aimed. */
  constructor(declared: Scenario, context: ShrinkContext, best: BestPlan, stop: () => boolean) {
    this.declared = declared
    this.context = context
    this.best = best
    this.stop = stop
  }

  /** Returns a plan with the same failure, and faults at one kind of step; `null` if none is found. */
  findFailure(): Plan | null {
    const { scenario, original, trials, control } = this.context
    if (!hasMovableFaults(scenario) || this.stop()) return null
    const variant = createVariant(scenario)
    if (!mayHaveGlue(scenario, variant.allowedFaults)) return null
    const failing = trials.run(this.best.plan, { recordSent: true })
    if (failing === null) return null
    const violation = failing.violations[0]!
    if (variant.checked.holds.length < scenario.holds.length) return null
    const calm = this.createCalmPlan()
    const aims = this.listAims(failing.sent!, violation, this.findCalmGlue(calm, variant))
    const isCheckedAtEnd = control.isLiveness || dependsOnEnd(scenario, violation)
    const until = isCheckedAtEnd ? Infinity : durationFactor * violation.at
    const mayRedraw = this.hasOwnWorkload()
    let cost = 0
    for (let round = 0; round < roundsMax; round++)
      for (const aim of aims) {
        if (cost >= costMax || this.stop()) return null
        const seed = `${getOriginalSeed(original.plan.seed)}~${++this.trialCount}`
        const base =
          mayRedraw && round % 2 === 1 ? redrawWorkload(scenario, calm, seed) : { ...calm, seed }
        const run = new ConfirmedRun(variant, { seed, kind: aimAt(aim), base }, until)
        const result = attemptTrial(() => run.execute({}))
        cost += runOverheads.trial + (result?.events ?? failing.events)
        const plan = result?.failingRun?.plan
        if (plan !== undefined && this.hasSameFailure(plan, violation)) return plan
      }
    return null
  }

  /** Lists what the plan's faults did to the glue: crashes first, and then the rarest steps. */
  private listAims(
    sent: readonly SentMessage[],
    { at }: Violation,
    calmGlue: readonly GlueTraffic[],
  ): StepAim[] {
    const { scenario, limits } = this.context
    const faults = this.best.plan.faults.filter((timed) => limits.isGenerated(timed))
    const nodes = Object.keys(scenario.nodes)
    const aims = calmGlue.flatMap((glue) => {
      const { nodeKind } = glue
      const messages = sent.filter(
        (each) => each.at <= at && scenario.nodes[each.from]!.definition.kind === nodeKind,
      )
      const hits = [
        ...faults.flatMap((timed) => listFaultHits(timed, messages, nodes)),
        ...messages.flatMap((each) => listDeliveryHits(each, limits.links.get(each).latencyMax)),
      ]
      const steps = listStepKinds(glue)
      return [...groupBy(hits, ([{ message }]) => nameMessage(message))].flatMap(
        ([messageName, ofStep]) => {
          // Another workload may have a step that the original one lacks in a calm run.
          const count = steps.find((step) => step.messageName === messageName)?.count ?? 1
          const actions = new Set(ofStep.map(([, action]) => action))
          return [...actions].map((action) => ({ step: { nodeKind, messageName, count }, action }))
        },
      )
    })
    const byRarity = sortBy(aims, ({ step }) => step.count)
    return sortBy(byRarity, ({ action }) => (action.startsWith('crash') ? 0 : 1))
  }

  /** The stalled run would mislead: it may lack nodes, and its retries inflate the counts. */
  private findCalmGlue(plan: Plan, { allowedFaults }: Variant): GlueTraffic[] {
    const { scenario } = this.context
    const options = { plan, until: getFaultContext(scenario).until, recordSent: true }
    const run = attemptTrial(() => simulate({ ...scenario, holds: [] }, { ...options }))
    return findGlue(scenario, allowedFaults, run?.sent ?? [])
  }

  /**
   * Returns the original plan with only the faults that the scenario prescribes. Its latency is
   * constant if the links allow that: a crash that is aimed in a random network needs every delay.
   */
  private createCalmPlan(): Plan {
    const { original, limits, fixedLatencies } = this.context
    const { seed, parameters, initial, faults, conditions, operations } = original.plan
    const plan = {
      seed,
      ...(parameters && { parameters }),
      ...(initial && { initial }),
      faults: faults.filter((timed) => limits.isScripted(timed)),
      conditions,
      operations,
    }
    const fixed = { ...plan, network: limits.createNetwork(fixedLatencies[0]!) }
    return this.best.breaksLinkRules(fixed) ? plan : fixed
  }

  /** A workload that was written by hand, or drawn from an arbitrary, may exclude the clients' own. */
  private hasOwnWorkload(): boolean {
    const { seed, parameters, operations } = this.context.original.plan
    const origin = { seed: getOriginalSeed(seed), ...(parameters && { parameters }) }
    return equal(attemptTrial(() => redrawPlan(this.declared, origin))?.operations, operations)
  }

  private hasSameFailure(plan: Plan, violation: Violation): boolean {
    const { scenario, control } = this.context
    // The event limit of `trials` fits the stalled run, which may be shorter.
    const found = new TrialRunner(scenario, violation).findViolation(plan)
    return found !== null && control.hasSameWording(found) && !this.best.breaksLinkRules(plan)
  }
}

/** Whether a plan is that of an aimed run: a guided run that has only crashed one kind of glue node. */
export function isAimedRun({ scenario, limits }: ShrinkContext, { plan, sent = [] }: Run): boolean {
  if (parseGuidedRunNumber(plan.seed) === null) return false
  const allowedFaults = new AllowedFaults(scenario)
  if (!mayHaveGlue(scenario, allowedFaults)) return false
  const targets = [
    ...plan.faults.flatMap((timed) => {
      if (!limits.isGenerated(timed) || !isMovable(timed.fault)) return []
      return timed.fault.type === 'crash' ? timed.fault.node : null
    }),
    ...(plan.pins ?? []).map(({ from, arrivals }) => (arrivals.length === 0 ? from : null)),
  ]
  const kinds = new Set(targets.map((id) => id && scenario.nodes[id]!.definition.kind))
  const glue = findGlue(scenario, allowedFaults, sent)
  return kinds.size === 1 && glue.some(({ nodeKind }) => kinds.has(nodeKind))
}

type Hit = readonly [SentMessage, AimAction]

/** Lists the messages that a fault has affected, each with the action that has the same effect. */
function listFaultHits(
  timed: TimedFault,
  messages: readonly SentMessage[],
  nodes: readonly string[],
): Hit[] {
  const { at, fault } = timed
  const ownMessages = 'node' in fault ? messages.filter(({ from }) => from === fault.node) : []
  if (fault.type === 'crash') {
    const lastStepAt = ownMessages.findLast((each) => each.at <= at)?.at
    return ownMessages
      .filter((each) => each.at === lastStepAt)
      .flatMap((each): Hit[] => [
        [each, 'crash after'],
        [each, 'crash before'],
      ])
  }
  if (fault.type === 'pause') {
    const next = ownMessages.find((each) => each.at >= at)
    return next ? [[next, 'delay']] : []
  }
  // What a degraded link did shows in the arrivals of its messages.
  if (fault.type !== 'partition' && fault.type !== 'clog' && fault.type !== 'delay') return []
  const isRepeating = fault.type === 'delay' && fault.duplicate === true
  const action = fault.type === 'partition' ? 'lose' : isRepeating ? 'duplicate' : 'delay'
  const covers = createLinkTest(fault, nodes)
  return messages
    .filter((each) => covers(each.from, each.to) && at <= each.at && each.at < getEndTime(timed))
    .map((each) => [each, action])
}

/** The same for the decision of the network or of a pin. */
function listDeliveryHits(message: SentMessage, latencyMax: Micros): Hit[] {
  const { arrivals } = message
  if (arrivals.length === 0) return [[message, 'lose']]
  if (arrivals.length > 1) return [[message, 'duplicate']]
  return arrivals[0]! > latencyMax ? [[message, 'delay']] : []
}
