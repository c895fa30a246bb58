import type { History } from '../checkers/history.ts'
import { cloneGraph, type GraphCopy } from '../data/clone.ts'
import type { Fault, States } from '../faults/fault.ts'
import { validateFault } from '../faults/validate.ts'
import { activities, during } from '../kernel/activity.ts'
import { UsageError } from '../kernel/errors.ts'
import type { Micros } from '../kernel/time.ts'
import type { Measures } from '../measures/series.ts'
import type { NodeId } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import type { Journal } from '../trace/journal.ts'
import { withoutAmbient } from './ambient-guard.ts'
import { assemble, type RunParts } from './assemble.ts'
import { type Repeat, withChanges } from './changed-messages.ts'
import { Checkpoints } from './checkpoints.ts'
import { entryKinds } from './event-list.ts'
import { advance } from './event-loop.ts'
import { Judge, noCrash, type PropertyReport } from './judge.ts'
import { checkBacklog, eventsPerCheck, getBacklogMax } from './message-storm.ts'
import type { Peril } from './perils.ts'
import type { SentMessage, SentOnce } from './pinned-network.ts'
import { type Plan, planOf, validatePlan } from './plan.ts'
import { isScenario, type Scenario } from './scenario.ts'
import { shownValue } from './shown-value.ts'
import type { SimulationOptions } from './simulation-options.ts'
import { checkSimulationOptions } from './simulation-options.ts'
import { viewOfSnapshots, viewOfStates } from './states-view.ts'
import type { Statistics } from './statistics.ts'
import { selectVariant } from './swarm.ts'
import type { Violation } from './violation.ts'
import { whereabouts } from './whereabouts.ts'

export type { SimulationOptions }

/** What came of a run. */
export interface Run {
  /**
   * `violated` when any property was, `undecided` when the run ended before its time (at the scenario's limit of
   * events, or where it was told to) or a property needed more than its budget, and else `passed`.
   */
  readonly verdict: 'passed' | 'violated' | 'undecided'
  /** Each violated property once, in the order in which they were violated. */
  readonly violations: readonly Violation[]
  readonly properties: readonly PropertyReport[]
  /** How many events were handled. */
  readonly events: number
  /** Virtual time of the end, µs. */
  readonly endedAt: Micros
  /** Sixteen hexadecimal digits over all events: equal hashes, equal runs. */
  readonly hash: string
  readonly stats: Statistics
  /** What nodes measured (`ctx.measure`) and, if the scenario asks for it, the engine: by name, in the order of time. */
  readonly measures: Measures
  /** What the clients invoked and got back. */
  readonly history: History
  /** What was run: with the scenario, all it takes to run it again. */
  readonly plan: Plan
  /** Every message in the order of sending, if asked for: their fates pinned make the same run without chance. */
  readonly sent?: readonly SentMessage[]
  /** What faults met with, if asked for. */
  readonly perils?: readonly Peril[]
  /** What happened, if the run was recorded. */
  readonly trace?: Trace
}

/** A fault that somebody let strike while the run was under way. */
export interface Injected {
  /** How many events had been handled. */
  readonly afterEvents: number
  readonly at: Micros
  readonly fault: Fault
}

/** A recorded run. */
export interface Trace {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly events: Journal
  /** How many events were handled; the journal has more entries. */
  readonly handled: number
  /** Where the run can be gone on with from. */
  readonly checkpoints: Checkpoints<Simulation>
  /** What was injected besides the plan, in order; absent when nothing was. */
  readonly injected?: readonly Injected[]
}

/**
 * A run under way: `step` handles one event, `run` all of them, in the order of (time, sequence in which they were
 * scheduled); nothing else decides. What the run consists of stands in its parts.
 */
export class Simulation {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly nodes: readonly NodeId[]
  readonly hosts: readonly Host[]
  /** Where the run can be gone on with from, if it is recorded. */
  readonly checkpoints: Checkpoints<Simulation> | null
  private readonly parts: RunParts
  private readonly until: Micros
  /** How to run the same again, if nodes share their messages in it; else `null`. */
  private readonly repeatable: SimulationOptions | null
  /** The run ends after so many events. */
  private mostEvents: number
  private readonly injected: Injected[] = []
  private started = false
  /** The last step found nothing more to happen by the end. */
  private isQuiet = false
  private over = false
  private outcome: Run | null = null
  private view: States | null
  /** What `states` returns if states are immutable. */
  private snapshots: States | null

  /** @throws UsageError without a seed or a plan. */
  constructor(scenario: Scenario, options: SimulationOptions) {
    if (!isScenario(scenario))
      throw new UsageError(
        `Expected a scenario to simulate, made by scenario({ … }), got ${shownValue(scenario)}.`,
      )
    checkSimulationOptions(options, 'simulate()')
    if (options?.seed === undefined && options?.plan === undefined)
      throw new UsageError(
        'Expected a seed or a plan to simulate, such as simulate(scenario, { seed: 1 }), got neither.',
      )
    if (options.plan !== undefined) validatePlan(scenario, options.plan)
    const plan = withoutAmbient(() => options.plan ?? planOf(scenario, options.seed!))
    scenario = selectVariant(scenario, plan)
    this.scenario = scenario
    this.plan = plan
    this.nodes = plan.nodes ?? Object.keys(scenario.nodes)
    this.checkpoints = options.record ? new Checkpoints(2) : null
    this.until = Math.min(options.until ?? scenario.until, plan.until ?? scenario.until, scenario.until)
    const { messages = 'shared', freeze = false, deepHash = false, vitals } = options
    this.repeatable = messages === 'shared' && !freeze ? { deepHash, ...(vitals && { vitals }) } : null

    this.mostEvents = scenario.events
    this.parts = assemble(scenario, plan, this.nodes, options)
    this.hosts = this.parts.hosts
    this.view = this.parts.states
    this.snapshots = options.states === 'immutable' ? viewOfSnapshots(this.nodes, this.hosts) : null
  }

  /** The true time, µs. */
  get now(): Micros {
    return this.parts.list.now
  }

  /** How many events have been handled. */
  get events(): number {
    return this.parts.record.events
  }

  /** How many bytes have left or entered a rack so far, each counted once; 0 where the hardware has neither cards nor uplinks. */
  get uplinkBytes(): number {
    return this.parts.traffic?.uplinkBytes ?? 0
  }

  /** The states of all nodes by name, as they are now. */
  get states(): States {
    if (this.snapshots !== null) return this.snapshots
    this.view ??= viewOfStates(this.nodes, this.hosts)
    return this.view
  }

  /** The journal, if the run is recorded. */
  get journal(): Journal | null {
    return this.parts.record.journal
  }

  /** What has been violated so far. */
  get violations(): Run['violations'] {
    return this.parts.judge.violations
  }

  /** Handles the next event; false when the run is over. */
  step(): boolean {
    return this.steps(1) === 1
  }

  /** Handles the next `count` events; how many there were before the run was over. */
  steps(count: number): number {
    return withoutAmbient(() => {
      if (!this.start()) return 0
      let taken = 0
      for (; taken < count; taken++) {
        const before = this.events
        this.advance(this.until, Math.min(before + 1, this.mostEvents))
        if (this.events === before) break
      }
      this.isQuiet = taken < count && !this.parts.judge.stopped && this.events < this.mostEvents
      return taken
    })
  }

  /** Handles all events up to and including a time, µs; the clock then shows it. */
  runUntil(time: Micros): void {
    const limit = Math.min(time, this.until)
    withoutAmbient(() => {
      if (!this.start()) return
      this.advance(limit, this.mostEvents)
      if (!this.parts.judge.stopped && this.events < this.mostEvents && limit > this.now)
        this.parts.list.now = limit
    })
  }

  /** Handles all events and returns what came of it. */
  run(): Run {
    this.runUntil(this.until)
    return this.finish()
  }

  /** Lets a fault strike now. @throws UsageError when it names what does not exist. */
  inject(fault: Fault): void {
    const { scenario } = this
    validateFault(fault, this.nodes, Object.keys(scenario.versions), 'the injected fault', () =>
      Object.values(whereabouts(scenario)),
    )
    if (this.over)
      throw new UsageError('Expected faults to be injected before the run is finished, got one after it.')
    withoutAmbient(() => {
      this.start()
      this.isQuiet = false
      this.injected.push({ afterEvents: this.events, at: this.now, fault })
      this.parts.clusterEvents.strike(fault)
    })
  }

  /** Lets a fault strike after a delay, µs, as a condition of the scenario does; for who watches the run. */
  strikeLater(delay: Micros, fault: Fault): void {
    this.parts.list.schedule(this.now + delay, entryKinds.fault, -1, fault)
  }

  /** Has a message that was sent arrive, once more or at last, after a delay, µs. */
  deliverLater(delay: Micros, sent: SentOnce): void {
    this.parts.transmission.repeat(this.now + delay, sent)
    this.parts.perils?.keptBack(this.hosts[sent.to]!)
  }

  /**
   * A run that goes on from here on its own. Nobody judges it, and its programs have to be told their lives again.
   * @param earlier a copy made before, to share with it what has stayed the same; neither may go on then
   * @param mostEvents ends the copy after so many events.
   */
  copy(earlier?: Simulation, mostEvents = this.mostEvents): GraphCopy<Simulation> {
    const { scenario, plan, checkpoints, hosts } = this
    const { record, judge } = this.parts
    const copied: Host[] = []
    const instead = new Map<object, unknown>([[judge, new Judge(unjudged, [])]])
    if (this.view !== null) instead.set(this.view, viewOfStates(this.nodes, copied))
    if (this.snapshots !== null) instead.set(this.snapshots, null)
    const specs = [...hosts.map(({ spec }) => spec), ...Object.values(scenario.versions)]
    const drawn = Object.values(plan.operations)
    for (const part of [scenario, plan, ...drawn, ...scenario.faults, ...specs]) instead.set(part, part)
    const programs = hosts.map(({ program }) => program)
    const news = hosts.map((host) => host.news)
    for (const part of [checkpoints, ...record.sinks, ...programs, ...news])
      if (part !== null) instead.set(part, null)
    const { copy, objects } = cloneGraph<Simulation>(this, instead, earlier)
    copied.push(...copy.hosts)
    if (this.snapshots !== null) copy.snapshots = viewOfSnapshots(this.nodes, copy.hosts)
    copy.mostEvents = mostEvents
    return { copy, objects }
  }

  /** Ends the run where it stands and judges it. */
  finish(): Run {
    this.outcome ??= rememberScenario(
      withoutAmbient(() => during(activities.finalChecks, () => this.judged())),
      this.scenario,
    )
    return this.outcome
  }

  /** Handles events, up to and including a time and until so many have been handled. */
  private advance(limit: Micros, events: number): void {
    const { checkpoints, parts } = this
    const afterEach = checkpoints && (() => checkpoints.offer(this.events, this))
    for (;;) {
      // Checks fall on fixed event counts, so a storm ends at the same event however it is stepped.
      const nextCheck = this.events - (this.events % eventsPerCheck) + eventsPerCheck
      advance(parts, limit, Math.min(events, nextCheck), afterEach)
      if (this.events < nextCheck) return
      checkBacklog(parts.list, parts.record.types.all, getBacklogMax(this.scenario, this.nodes.length))
    }
  }

  /** Starts the nodes, unless they have been; false when the run is finished. */
  private start(): boolean {
    if (this.started) return !this.over
    this.started = true
    for (const host of this.hosts)
      if (host.isThere && !this.parts.judge.stopped) this.parts.nodeEvents.boot(host, -1)
    this.parts.judge.started()
    if (this.scenario.healAt === null) this.parts.observer.healed()
    return true
  }

  private judged(): Run {
    this.start()
    const { plan, scenario, injected } = this
    const { list, record, judge, observer, inFlight, departures, traffic, connections, perils } = this.parts
    // Who went step by step until nothing was left has seen the whole run, though its last event came before the end.
    if (this.isQuiet) list.now = this.until
    const complete = record.events < this.mostEvents && this.now >= scenario.until
    this.over = true
    record.current = -1
    const history = record.history.history()
    observer.ended(history, complete)
    for (const host of this.hosts) record.hashValue(host.state)
    const hash = record.digest()
    const violations =
      this.repeatable === null || injected.length > 0
        ? judge.violations
        : withChanges(
            judge.violations,
            hash,
            repeater(scenario, { ...this.repeatable, plan, until: this.now }),
          )
    const { journal, sent } = record
    return {
      verdict: violations.length > 0 ? 'violated' : complete && !judge.undecided ? 'passed' : 'undecided',
      violations,
      properties: judge.report(record.events),
      events: record.events,
      endedAt: this.now,
      hash,
      stats: record.statistics([
        ...inFlight.types(),
        ...this.parts.delays.types(),
        ...departures.types(),
        ...(traffic?.types() ?? []),
        ...connections.types(),
      ]),
      measures: record.measures,
      history,
      plan,
      ...(sent && { sent: sent.all }),
      ...(perils && { perils: perils.met(this.hosts) }),
      ...(journal && {
        trace: {
          scenario,
          plan,
          events: journal,
          handled: record.events,
          checkpoints: this.checkpoints!,
          ...(injected.length > 0 && { injected }),
        },
      }),
    }
  }
}

/** Runs the same again; apart from who is repeated, of whom nothing is to be kept for it. */
function repeater(scenario: Scenario, options: SimulationOptions): Repeat {
  return (messages) => {
    if (messages !== 'frozen') return new Simulation(scenario, { ...options, messages }).run()
    // Judged by nothing, it ends where somebody throws.
    const unjudged = { ...scenario, holds: [], violates: [], reaches: [] }
    const again = new Simulation(unjudged, { ...options, messages, record: true })
    const run = again.run()
    const last = [...again.journal!].findLast(({ kind }) => kind === 'violation')
    return { ...run, thrownIn: again.journal!.at(last?.cause ?? -1) ?? null }
  }
}

/** Nothing ends a run that nobody judges, not even a handler that throws. */
const unjudged: Pick<Scenario, 'holds' | 'violates' | 'reaches'> = {
  holds: [],
  violates: [noCrash],
  reaches: [],
}

const scenarios = new WeakMap<Run, Scenario>()

/** Keeps in mind of what a run came: a run itself is data, and a scenario is code. */
export function rememberScenario(run: Run, scenario: Scenario): Run {
  scenarios.set(run, scenario)
  return run
}

/** The scenario that a run was of; undefined for a copy of a run, such as one from another thread. */
export function scenarioOf(run: Run): Scenario | undefined {
  return scenarios.get(run)
}
