import { appendTo, partitionPoint } from '../../simulator/data/collections.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import { prepareReport } from '../../simulator/kernel/report-runs.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { PinnedTimers } from '../../simulator/simulation/scenario/timer-pins.ts'
import {
  type Run,
  Simulation,
  type SimulationOptions,
} from '../../simulator/simulation/simulation.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { formatMessageKey, MessageNamer } from '../schedules/message-namer.ts'
import { DrawNamer, ReorderedRandom } from '../schedules/named-draws.ts'
import {
  filterByFault,
  identifySend,
  listPinnedMessages,
  listSends,
  type NamedSend,
} from '../schedules/named-sends.ts'
import type { RunSource, RunWithSchedule } from '../schedules/run-source.ts'
import {
  type FaultAnchor,
  milestonesMax,
  type NumbersByName,
  scheduleEntriesMax,
} from '../schedules/schedule.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { createSavedSteps } from './step-replay.ts'

const anchorsMax = 64

/** Runs only the failure's own plan, which is known to end. */
export function addSchedule(
  declared: Scenario,
  failure: FailureRecord,
  cache?: RunSource,
): FailureRecord {
  const { plan, property } = failure
  const scenario = restrictToProperty(selectVariant(declared, plan), property)
  const options = { plan, messages: 'trusted' } as const
  const { schedule } = prepareReport(() => cache?.get(plan) ?? recordSchedule(scenario, options))
  return { ...failure, schedule }
}

/** Makes up runs that lack some steps. In those, a handler may loop for ever. */
export function addSteps(declared: Scenario, failure: FailureRecord): FailureRecord {
  const { plan, property } = failure
  const scenario = restrictToProperty(selectVariant(declared, plan), property)
  const steps = createSavedSteps(scenario, failure)
  return steps ? { ...failure, steps } : failure
}

export function recordSchedule(
  scenario: Scenario,
  options: SimulationOptions & { readonly plan: Plan },
): RunWithSchedule {
  const { plan } = options
  const nodes = listPlanNodes(scenario, plan)
  const messages = new NumberLog()
  const timers = new NumberLog()
  const draws = new NumberLog()
  const drawTimes = new NumberLog()
  const pinnedTimers = new PinnedTimers(plan.timers ?? [], nodes)
  const namer = new DrawNamer()
  const simulation = new Simulation(scenario, {
    ...options,
    recordSent: true,
    recordCalls: true,
    interceptor: namer,
    timers: {
      sync: (node, file) => pinnedTimers.sync(node, file),
      next(node, timer, key, drawn, range) {
        const delay = pinnedTimers.next(node, timer, key, drawn, range)
        if (typeof range !== 'number') timers.add(`${node} ${timer}`, delay)
        return delay
      },
    },
  })
  for (const { id, ctx, spec } of simulation.hosts)
    ctx.stream = new ReorderedRandom(ctx.random, id, (nth) => {
      if (spec.definition.isReal) drawTimes.add(id, simulation.now)
      else draws.add(namer.nameNextDraw(id), nth)
      return nth
    })
  const messageNamer = new MessageNamer()
  simulation.components.calls!.listeners.push(messageNamer)
  const run = simulation.run()
  const { sent = [], calls = [], triggered = [], endedAt } = run
  for (const each of sent)
    messages.add(formatMessageKey(each, messageNamer.takeCall(each)), each.nth)
  const sends = listSends(calls)
  const anchors = plan.faults
    .filter(({ at }) => at > 0 && at <= endedAt)
    .slice(-anchorsMax)
    .map((timed) => createAnchor(timed, sends, nodes))
  const schedule = {
    messages: messages.toRecord(),
    timers: timers.toRecord(),
    draws: draws.toRecord(),
    drawTimes: drawTimes.toRecord(),
    anchors,
    chosenFaults: triggered.every(({ fault }) => fault.type === 'call') ? triggered : [],
    milestones: sampleEvenly(listMilestones(run, sends, anchors), milestonesMax),
  }
  return { run, schedule }
}

function createAnchor(
  timed: TimedFault,
  sends: readonly NamedSend[],
  nodes: readonly NodeId[],
): FaultAnchor {
  const { at, fault } = timed
  const covered = filterByFault(sends, fault, nodes)
  const index = partitionPoint(covered, (send) => send.at < at)
  const previous = covered[index - 1]
  const hit = covered[index]
  return {
    at,
    type: fault.type,
    ...(previous && { previous }),
    ...(hit && hit.at < getEndTime(timed) && { hit }),
  }
}

/** Lists the sends that faults and pins are tied to; if there are none, the first half of all. */
function listMilestones(
  run: Run,
  sends: readonly NamedSend[],
  anchors: readonly FaultAnchor[],
): NamedSend[] {
  const anchored = anchors.flatMap(({ previous, hit }) => hit ?? previous ?? [])
  const faulted = new Set([...anchored, ...(run.callFaults ?? [])].map(identifySend))
  const pinned = new Set(listPinnedMessages(run).map(({ from, to, at }) => `${from} ${to} ${at}`))
  const isPinned = ({ from, to, at, phase }: NamedSend) =>
    pinned.has(phase === 'request' ? `${from} ${to} ${at}` : `${to} ${from} ${at}`)
  const disturbed = sends.filter((send) => faulted.has(identifySend(send)) || isPinned(send))
  return disturbed.length > 0 ? disturbed : sends.slice(0, Math.ceil(sends.length / 2))
}

function sampleEvenly<Item>(items: readonly Item[], countMax: number): Item[] {
  const count = Math.min(items.length, countMax)
  return Array.from(
    { length: count },
    (_, index) => items[Math.floor((index * items.length) / count)]!,
  )
}

/** Collects the first `scheduleEntriesMax` numbers of a run. */
class NumberLog {
  private readonly numbers = new Map<string, number[]>()
  private count = 0

  add(name: string, value: number): void {
    if (++this.count <= scheduleEntriesMax) appendTo(this.numbers, name, value)
  }

  toRecord(): NumbersByName {
    return Object.fromEntries([...this.numbers].sort(([a], [b]) => (a < b ? -1 : 1)))
  }
}
