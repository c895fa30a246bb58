import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { drawOneIn } from './run-context.ts'

/**
 * The kinds of step by a server after which a fault can be injected, and in parentheses what tells
 * two steps of one kind apart:
 * - `send`: it sent a message (the message's type)
 * - `state`: a coarse summary of its state changed (the new summary)
 * - `role`: its role, such as leader, seems to have changed (the new role)
 * - `disk`: it used its disk (the operation and the file)
 * - `restart`: it started again after a crash
 * - `event`: it handled any event
 * - `fault`: its step has just triggered a fault of another family
 */
export type Signal = 'send' | 'state' | 'role' | 'disk' | 'restart' | 'event' | 'fault'

export interface StepSelection {
  readonly signals: readonly Signal[]
  /** One in this many distinct steps can be selected at all. */
  readonly eligibleOneIn: number
  /** The highest probability that a step is selected is one in this many. */
  readonly selectsOneIn: number
  /**
   * How that probability falls for common steps, so that heartbeats do not drown out rare ones:
   * to zero after the `first` occurrence, with the `count` of earlier occurrences, with the
   * `recency` of the last one, or not at all.
   */
  readonly damping: 'first' | 'count' | 'recency' | 'none'
  /** With `recency`: the time in µs after which a step counts as new again. */
  readonly memory: Micros
}

/** With `count` damping, the probability falls after each this many occurrences. */
const occurrencesPerLevel = 4

/** Selects the steps of a run after which a fault is injected. */
export class StepSelector {
  private readonly random: Random
  private readonly strategy: StepSelection
  private readonly steps = new Map<number, { isEligible: boolean; count: number; at: Micros }>()

  constructor(random: Random, strategy: StepSelection) {
    this.random = random
    this.strategy = strategy
  }

  /**
   * Records a step, and returns whether it is selected.
   * @param detail Tells the steps of one signal apart.
   */
  select(signal: Signal, detail: number, now: Micros): boolean {
    const { random, steps } = this
    const { signals, eligibleOneIn, selectsOneIn, damping, memory } = this.strategy
    const signalIndex = signals.indexOf(signal)
    if (signalIndex < 0) return false
    // The mask keeps the key a small integer, which V8 hashes fastest.
    const key = ((detail & 0xff_ffff) << 3) | signalIndex
    let step = steps.get(key)
    if (step === undefined) {
      step = { isEligible: drawOneIn(random, eligibleOneIn), count: 0, at: now - memory }
      steps.set(key, step)
    }
    if (!step.isEligible) return false
    const elapsed = now - step.at
    step.count++
    step.at = now
    if (damping === 'first' && step.count > 1) return false
    if (damping === 'recency')
      return random.chance(Math.min(elapsed, memory), memory * selectsOneIn)
    const level = damping === 'count' ? Math.ceil(step.count / occurrencesPerLevel) : 1
    return random.chance(1, selectsOneIn * level)
  }
}
