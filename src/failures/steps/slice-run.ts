import { objectsPerEvent } from '../../search/runs/run-costs.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { Interceptor } from '../../simulator/simulation/interceptor.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import { isExpressibleAsSteps, type Step, toStepKey } from './step.ts'
import { ChangeRecorder, type StepEffects } from './step-effects.ts'
import {
  type StepInput,
  StepTracker,
  type TrackedMessage,
  type TrackedTimer,
} from './step-tracker.ts'

interface SliceRunOptions {
  /** Whether a timer fires by itself, at the end of its range. By default, only listed ones fire. */
  readonly firesUnlisted?: (timer: TrackedTimer) => boolean
  /** Whether every job of `ctx.work` completes in its own time. By default, only listed ones do. */
  readonly completesAllWork?: boolean
  /** Is given the effects of each step. */
  readonly onStep?: (step: Step, effects: StepEffects) => void
  /** Whether those include the variables of async code, which is slow. */
  readonly isDescribed?: boolean
}

/** A delay that outlasts any run: about a year. */
const never: Micros = 30_000_000_000_000

/** Takes exactly the given steps, at their times. */
export class SliceRun {
  readonly simulation: Simulation
  readonly reached = new Set<Step>()
  private readonly steps: readonly Step[]
  private readonly tracker: StepTracker
  private readonly changes = new ChangeRecorder()
  private readonly departed = new Map<string, TrackedMessage>()
  private readonly requested = new Map<StepInput, Step>()

  constructor(
    scenario: Scenario,
    { pins: _pins, timers: _timers, ...plan }: Plan,
    steps: readonly Step[],
    { firesUnlisted, completesAllWork = false, onStep, isDescribed }: SliceRunOptions = {},
  ) {
    // A boot or a job has neither copies nor stand-ins, so its name identifies its step.
    const byKey = groupBy(
      steps.filter(({ kind }) => kind === 'boot' || kind === 'work'),
      toStepKey,
    )
    this.steps = steps
    this.tracker = new StepTracker({
      steps,
      match: (input) => {
        const step = this.requested.get(input) ?? byKey.get(input.key)?.[0]
        if (step !== undefined) this.reached.add(step)
        return step
      },
    })
    this.simulation = new Simulation(scenario, {
      plan: {
        ...plan,
        faults: plan.faults.filter(({ fault }) => !isExpressibleAsSteps(fault)),
        network: { latency: 0, pins: [] },
      },
      messages: 'trusted',
      interceptor: onStep ? this.observeSteps(onStep) : this.tracker,
      fates: {
        next: (_from, _to, message) => {
          const tracked = this.tracker.messages.get(message)
          if (tracked !== undefined) this.departed.set(tracked.key, tracked)
          return { arrivals: [] }
        },
      },
      timers: {
        next: (node, name, key, _drawn, range) => {
          const timer = this.tracker.onTimerSet(node, name, key, range)
          // One µs later, it follows the steps of its instant, which may cancel it.
          return firesUnlisted?.(timer) ? timer.delayMax + 1 : never
        },
      },
    })
    this.simulation.components.workScheduler.isManual = !completesAllWork
    this.tracker.attach(this.simulation)
    if (isDescribed) this.changes.addDescribers(this.simulation.hosts)
  }

  /** The work so far, in events. */
  get cost(): number {
    return this.simulation.events + this.changes.objectsCopied / objectsPerEvent
  }

  /** Returns the first violation. A delivery is skipped unless `accepts` returns true. */
  execute(
    until: Micros,
    accepts: (step: Step, message: AnyMessage) => boolean = () => true,
  ): Violation | undefined {
    const { simulation } = this
    simulation.guard(() => {
      for (const step of this.steps) {
        simulation.runUntil(step.at)
        if (step.kind === 'timeout') this.fire(step)
        if (step.kind === 'work') this.complete(step)
        if (step.kind !== 'deliver') continue
        const tracked = this.departed.get(toStepKey(step))
        if (tracked === undefined || !accepts(step, tracked.sent.message)) continue
        this.requested.set(tracked, step)
        simulation.deliverLater(0, tracked.sent)
      }
      simulation.runUntil(until)
    })
    return simulation.finish().violations[0]
  }

  private observeSteps(onStep: NonNullable<SliceRunOptions['onStep']>): Interceptor {
    const { tracker } = this
    let sends: string[] = []
    return {
      handle: (instance, event, proceed) => {
        sends = []
        const changes = this.changes.record(instance, () =>
          tracker.handle(instance, event, proceed),
        )
        const step = this.requested.get(tracker.taken.at(-1)!.input)
        if (step !== undefined) onStep(step, { changes, sends: [...sends] })
      },
      send(sender, to, name, message, call) {
        sends.push(`${to} ${name}`)
        return tracker.send(sender, to, name, message, call)
      },
    }
  }

  private complete(step: Step): void {
    const { workScheduler } = this.simulation.components
    const key = toStepKey(step)
    const pending = this.tracker.listPendingWork(step.node).find(({ input }) => input.key === key)
    if (pending === undefined || !workScheduler.isManual) return
    this.requested.set(pending.input, step)
    workScheduler.completeNow(pending.job)
  }

  /** If the step that set the timer is omitted, an earlier setting counts, once it can be due. */
  private fire(step: Step): void {
    const { tracker } = this
    const { localNow } = tracker.getInstance(step.node)
    const armed = tracker.listArmedTimers(step.node).filter(({ name }) => name === step.name)
    // The keys of async code shift when steps are omitted.
    const timer =
      armed.find(({ role, key }) => role !== undefined && key === toStepKey(step)) ??
      armed.find(
        ({ role = 'callback', keyHash }) => role === 'callback' && keyHash === step.keyHash,
      )
    if (timer === undefined) return
    // The range of async code is only inferred, so its timer never fires before its own delay.
    const delayMin = timer.draw?.delay ?? timer.delayMin
    if (timer.cause !== step.cause && localNow < timer.setAtLocal + delayMin) return
    this.requested.set(timer, step)
    tracker.expire(timer)
  }
}
