// The console of an answer. Grading takes hundreds of runs, and only the lines of one are of use to
// the student: those of the run that is shown (see `recordAnswerOutput`), or else those of the latest.

import {
  formatArguments,
  OutputTail,
  splitLines,
} from '../../../failures/explain/output/printed-lines.ts'
import {
  noOutput,
  type RunOutput,
  recordOutput,
} from '../../../failures/explain/output/step-output.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { hookConsole } from '../../../simulator/simulation/determinism-guard.ts'
import { withPrinter } from '../../../simulator/simulation/simulated-console.ts'

/** An answer may print its state in each step of each run, so formatting stops after this much. */
const formattedCharactersMax = 5_000_000
/** The cost of a call, in characters. */
const callCost = 50

/** What an answer prints during one attempt. */
class AnswerOutput {
  /** Whether it has printed anything since it was loaded. */
  hasPrinted = false
  private isMuted = false
  private loadingLines: string[] = []
  private tail = new OutputTail()
  /** Whether `tail` is from a run before the latest. */
  private isStale = false
  private formattedCharacters = 0
  private unformattedCalls = 0

  print(values: readonly unknown[]): void {
    if (this.isMuted) return
    this.hasPrinted = true
    if (this.formattedCharacters > formattedCharactersMax) {
      this.unformattedCalls++
      return
    }
    if (this.isStale) this.tail.clear()
    this.isStale = false
    const text = formatArguments(values)
    this.formattedCharacters += text.length + callCost
    this.tail.add(splitLines(text))
  }

  /** Discards what is printed during `action`. */
  mute<Result>(action: () => Result): Result {
    const wasMuted = this.isMuted
    this.isMuted = true
    try {
      return withPrinter(null, action)
    } finally {
      this.isMuted = wasMuted
    }
  }

  /** Sets the lines so far apart, so that they are shown whatever run is. */
  endLoading(): void {
    this.loadingLines = this.tail.list()
    this.tail = new OutputTail()
    this.hasPrinted = false
  }

  beginRun(): void {
    this.isStale = true
  }

  /**
   * Lists the lines from the loading of the answer, and those of a run.
   * @param run The latest run, the latest that has printed something, or none.
   */
  list(run: 'latest' | 'latest-printing' | 'none'): string[] {
    if (run === 'none') return this.loadingLines
    const lines = run === 'latest' && this.isStale ? [] : this.tail.list()
    const cut = this.unformattedCalls
    const sign = cut === 0 ? [] : [`… ${pluralize(cut, 'later line')} not shown`]
    return [...this.loadingLines, ...lines, ...sign]
  }
}

export let answerOutput = new AnswerOutput()

/** Call this before each attempt, because a sandbox may be used again. */
export function resetOutput(): void {
  answerOutput = new AnswerOutput()
}

const print = (...values: unknown[]): void => answerOutput.print(values)

/** The global `console` of a sandbox. */
export const answerConsole = hookConsole({
  debug: print,
  error: print,
  info: print,
  log: print,
  warn: print,
})

/** Runs nothing unless the answer has printed something in an earlier run. */
export function recordAnswerOutput(...run: Parameters<typeof recordOutput>): RunOutput {
  return answerOutput.hasPrinted ? recordOutput(...run) : noOutput
}
