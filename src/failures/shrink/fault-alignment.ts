// A fault finds its target by a count or a time: the seventh `deposit`, message #7, or 300 ms.
// Removing an earlier operation moves the target away. To follow it, both workloads are run without
// faults, and the fault is moved back by the calls, messages or time that the smaller one lacks.
// Only the faults after the removal must move, so each division into earlier and later is proposed.
// A fault that follows its call after a delay has two positions, and the removal may affect either.

import { increment, sortBy } from '../../simulator/data/collections.ts'
import type { CallFault, TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { isLocal } from '../../simulator/trace/calls/call.ts'
import type { ShrinkContext } from './best-plan.ts'

type Entry = TimedFault | Pin

/** Which position of a delayed fault at a call is moved. */
type Axis = 'call' | 'delay'

/** What a workload does without faults. */
interface Baseline {
  /** By the names of `identifyCalls` and `identifyLink`. */
  readonly counts: ReadonlyMap<string, number>
  /** When each node last sent something. */
  readonly lastSends: ReadonlyMap<string, Micros>
  readonly endedAt: Micros
}

/** Each entry may cost a trial, and a failure that needs more rarely survives their move. */
const entriesMax = 4

export class FaultAligner {
  private readonly context: ShrinkContext
  private latest: { readonly plan: Plan; readonly baseline: Baseline | null } | undefined

  constructor(context: ShrinkContext) {
    this.context = context
  }

  canAlign(plan: Plan): boolean {
    const { length } = this.listMovable(plan)
    return length > 0 && length <= entriesMax
  }

  /** @param candidate The same plan as `current`, but for the operations of `client`. */
  listAligned(current: Plan, candidate: Plan, client: string): Plan[] {
    if (this.latest?.plan !== current)
      this.latest = { plan: current, baseline: this.measure(current) }
    const [before, after] = [this.latest.baseline, this.measure(candidate)]
    if (before === null || after === null) return []
    // An inline test ends with its workload, whereas a scenario has a fixed end.
    const getDuration = ({ endedAt, lastSends }: Baseline) =>
      before.endedAt === after.endedAt ? lastSends.get(client) : endedAt
    const movable = this.listMovable(current)
    const findMove = (entry: Entry, axis: Axis) => {
      const { counter, position, first } = locate(entry, axis)
      const [total = 0, remaining = 0] = [before, after].map((baseline) =>
        counter === null ? getDuration(baseline) : baseline.counts.get(counter),
      )
      const target = position - (total - remaining)
      if (target < first || target >= position) return []
      return { entry, moved: moveTo(entry, axis, target), progress: position / total }
    }
    const axes: Axis[] = movable.some((entry) => getDelay(entry) > 0) ? ['call', 'delay'] : ['call']
    const plans = axes.flatMap((axis) => {
      const moves = movable.flatMap((entry) => findMove(entry, axis))
      const ordered = sortBy(moves, ({ progress }) => progress)
      return ordered.map((_, start) =>
        replaceEntries(candidate, new Map(ordered.slice(start).map((it) => [it.entry, it.moved]))),
      )
    })
    return plans.filter(({ faults }) => this.keepsSpacing(current.faults, faults))
  }

  /** Timed faults move together, or else they might overlap more than the scenario allows. */
  private keepsSpacing(before: readonly TimedFault[], after: readonly TimedFault[]): boolean {
    const timed = before.filter(({ fault }) => fault.type !== 'call')
    const unmoved = timed.filter((entry) => after.includes(entry))
    return unmoved.length === 0 || unmoved.length === timed.length
  }

  private listMovable({ faults, network, pins = [] }: Plan): Entry[] {
    const generated = faults.filter((timed) => !this.context.faultModel.isScripted(timed))
    return [...generated, ...(network?.pins ?? pins)].filter((entry) => {
      const { position, first } = locate(entry, 'call')
      return position > first || getDelay(entry) > 0
    })
  }

  private measure({ until: _until, pins: _pins, ...plan }: Plan): Baseline | null {
    const { trialLog, trials, faultModel, fixedLatencies } = this.context
    return trialLog.replayOrCompute(() => {
      const latency = plan.network?.latency ?? fixedLatencies.at(-1)!
      const network = faultModel.links.createNetwork(latency)
      const faults = plan.faults.filter((timed) => faultModel.isScripted(timed))
      const run = trials.simulate(
        { ...plan, faults, conditions: [], network },
        { recordCalls: true, recordSent: true },
      )
      if (run === null) return null
      const counts = new Map<string, number>()
      const lastSends = new Map<string, Micros>()
      for (const sent of run.sent ?? []) increment(counts, identifyLink(sent))
      for (const call of run.calls ?? []) {
        increment(counts, identifyCalls(call))
        if (!isLocal(call)) lastSends.set(call.from, call.request.at)
      }
      return { counts, lastSends, endedAt: run.endedAt }
    })
  }
}

function identifyCalls({ from, to, name }: Pick<CallFault, 'from' | 'to' | 'name'>): string {
  return `call ${from} ${to} ${name}`
}

function identifyLink({ from, to, over }: Pin): string {
  return `link ${from} ${to} ${over}`
}

function getDelay(entry: Entry): Micros {
  return 'fault' in entry && entry.fault.type === 'call' ? (entry.fault.after ?? 0) : 0
}

/** `counter` is `null` if the position is a time. `first` is the lowest valid position. */
function locate(
  entry: Entry,
  axis: Axis,
): { counter: string | null; position: number; first: number } {
  if (axis === 'delay' && getDelay(entry) > 0)
    return { counter: null, position: getDelay(entry), first: 1 }
  if (!('fault' in entry)) return { counter: identifyLink(entry), position: entry.nth, first: 1 }
  const { at, fault } = entry
  return fault.type === 'call'
    ? { counter: identifyCalls(fault), position: fault.nth, first: 1 }
    : { counter: null, position: at, first: 0 }
}

function moveTo(entry: Entry, axis: Axis, position: number): Entry {
  if (!('fault' in entry)) return { ...entry, nth: position }
  const { at, fault } = entry
  if (fault.type !== 'call') return { at: position, fault }
  const field = axis === 'delay' && getDelay(entry) > 0 ? 'after' : 'nth'
  return { at, fault: { ...fault, [field]: position } }
}

function replaceEntries(plan: Plan, replacements: ReadonlyMap<Entry, Entry>): Plan {
  const replace = <Kind extends Entry>(entry: Kind) => (replacements.get(entry) ?? entry) as Kind
  const { faults, network, pins } = plan
  return {
    ...plan,
    faults: sortByTime(faults.map(replace)),
    ...(network && { network: { ...network, pins: network.pins.map(replace) } }),
    ...(pins && { pins: pins.map(replace) }),
  }
}
