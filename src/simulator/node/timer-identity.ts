// A handler names its timers, and declares the ranges of their delays. Async code does neither, so
// its runtime supplies both to the tools that shorten a failing run.

import type { Micros } from '../kernel/time.ts'

export interface TimerIdentity {
  /** Equal for timers that run the same code. */
  readonly name: string
  /**
   * A `callback` is the node's own, and another setting of it does the same. A `wait` resumes one
   * particular `await`. So does a `wake-up`, which the step of another node may set.
   */
  readonly role: 'callback' | 'wait' | 'wake-up'
  /** Absent unless the delay is known to follow from a random number. */
  readonly model?: DelayModel | undefined
}

/** How the user's code seems to compute a delay from a word of its node's random stream. */
export interface DelayModel {
  readonly delayMin: Micros
  readonly delayMax: Micros
  /** Every delay is a multiple of this. */
  readonly resolution: Micros
  /** Returns the word to draw in place of `word`, for another delay. */
  redraw(word: number, delay: Micros): number
}

/** A timer that is being set. */
export interface TimerRequest {
  readonly name: string
  readonly key: string
  readonly delay: Micros
  /** The latest word that the current step has drawn, unless that decides another timer. */
  readonly word: number | undefined
}
