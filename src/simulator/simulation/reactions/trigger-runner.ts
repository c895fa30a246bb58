import type { Fault, States } from '../../faults/fault.ts'
import type { FaultTrigger, TriggerContext, TriggerResult } from '../../faults/trigger.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Output, Send } from '../../node/effects.ts'
import type { OutgoingMessage } from '../transport/outgoing-message.ts'
import type { Departure, EffectReader } from './effect-feed.ts'
import type { RunControls, TimerTarget } from './run-controls.ts'

/**
 * Evaluates one fault trigger during one run: callbacks that choose faults in response to outputs,
 * sent messages or a timer. Its options: `start` is the earliest time, `every` the minimum interval
 * and `delay` the time until injection (all in µs); the first `skip` firings are ignored, and the
 * next `times` take effect.
 */
export class TriggerRunner implements EffectReader, TimerTarget {
  private readonly source: FaultTrigger
  private readonly controls: RunControls
  private readonly context: TriggerContext
  /** The earliest time in µs of the next firing. */
  private readyAt: Micros
  /** The number of firings so far, including skipped ones. */
  private matches = 0

  constructor(source: FaultTrigger, controls: RunControls, random: Random) {
    const { onTimer, start, every } = source.trigger
    this.source = source
    this.controls = controls
    this.context = new RunContext(controls, random)
    this.readyAt = start ?? (onTimer === undefined ? 0 : every!)
    if (onTimer !== undefined) controls.setTimer(this.readyAt, this)
  }

  onOutput(output: Output): void {
    const { onOutput } = this.source.trigger
    if (onOutput !== undefined) this.inject(this.evaluate((context) => onOutput(output, context)))
  }

  onSend(send: Send, departure: Departure): void {
    const { onSend } = this.source.trigger
    if (onSend === undefined) return
    const faults = this.evaluate((context) => onSend(send, context))
    if (faults.length === 0) return
    const from = this.controls.getInstance(send.from).index
    const to = this.controls.getInstance(send.to).index
    this.inject(faults, { from, to, ...departure })
  }

  onTimer(): void {
    const { onTimer, every } = this.source.trigger
    this.inject(this.evaluate(onTimer!))
    if (every !== undefined && !this.isExhausted())
      this.controls.setTimer(this.controls.getNextFiring(every), this)
  }

  /** Whether it has used up its firings, or its faults would come after all faults must end. */
  private isExhausted(): boolean {
    const { skip = 0, times = Infinity, delay = 0 } = this.source.trigger
    return this.matches >= skip + times || this.controls.isHealedAt(this.controls.now + delay)
  }

  /** Returns the faults of a firing that takes effect, and otherwise none. */
  private evaluate(choose: (context: TriggerContext) => TriggerResult): readonly Fault[] {
    const { controls, source } = this
    const { now } = controls
    if (now < this.readyAt || this.isExhausted()) return []
    const faults = this.chooseFaults(choose)
    const { skip = 0, every = 0 } = source.trigger
    if (faults.length === 0 || ++this.matches <= skip) return []
    this.readyAt = now + every
    controls.recorder.counters.matched.add(source.trigger)
    return faults
  }

  private inject(faults: readonly Fault[], follows?: OutgoingMessage): void {
    const { controls, source } = this
    const at = controls.now + (source.trigger.delay ?? 0)
    for (const fault of faults)
      controls.inject(fault, at, `the result of faultTrigger('${source.name}')`, follows)
  }

  private chooseFaults(choose: (context: TriggerContext) => TriggerResult): readonly Fault[] {
    try {
      const result = choose(this.context)
      return result ? [result].flat() : []
    } catch (error) {
      throw new UsageError(
        `Expected faultTrigger('${this.source.name}') to return a fault or null, but it threw ${String(error)}.`,
        { cause: error },
      )
    }
  }
}

class RunContext implements TriggerContext {
  readonly random: Random
  readonly memory: Record<string, unknown> = {}
  private readonly controls: RunControls

  constructor(controls: RunControls, random: Random) {
    this.controls = controls
    this.random = random
  }

  get now(): Micros {
    return this.controls.now
  }

  get states(): States {
    return Object.fromEntries(this.controls.instances.map(({ id, state }) => [id, state]))
  }

  // Getters instead of methods, so that callers can destructure them. Instead of fields, so that a
  // copy of the run does not share closures over the original.
  get isUp(): TriggerContext['isUp'] {
    return (node) => this.controls.getInstance(node).up
  }

  get latest(): TriggerContext['latest'] {
    // The caller names the type of the output.
    return ((type: string) => this.controls.feed.getLatest(type)) as TriggerContext['latest']
  }
}
