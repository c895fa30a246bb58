// Most unsupported features end the run as soon as a program uses them. A few throw an ordinary
// error instead, because packages probe for them and fall back: native addons, missing globals and,
// at start-up, any API. If a process dies of such an error, the run ends with a usage error and not
// with the user's crash.

import { inspect } from 'node:util'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'

interface Gap {
  readonly feature: string
  readonly advice: string
  /** Absent if the error has not been seen yet. */
  readonly thrownAt?: Micros
  /** When the program last printed the error. */
  printedAt?: Micros
}

/** The differences from Node.js that one process has met. */
export class EmulationGaps {
  private readonly host: NodeInstance
  private readonly programName: string
  /** By the message of the error that the program received. */
  private readonly thrown = new Map<string, Gap>()

  constructor(host: NodeInstance, programName: string) {
    this.host = host
    this.programName = programName
  }

  createRefusal(feature: string, advice: string, details = ''): UsageError {
    return new UsageError(
      `Expected the program of ${this.host.id} to use what can be simulated, got ${feature}; ${advice}.${details}`,
      { code: 'unsupported-feature' },
    )
  }

  /** @param predicate continues the sentence "the program …" */
  warn(subject: string, predicate: string): void {
    const message = `the program '${this.programName}' ${predicate}`
    emitDiagnostic({ code: 'not-simulated', subject, message })
  }

  /** Throws an error that the program may catch. */
  throwCatchable(error: Error, feature: string, advice: string): never {
    this.noteCatchable(error, feature, advice)
    throw error
  }

  /** Records the error that a package's probe is about to receive, and warns of its module. */
  noteProbe(error: Error, feature: string, advice: string): void {
    this.noteCatchable(error, feature, advice)
    this.warn(
      feature.split('.')[0]!,
      `has a package that tried ${feature} at start-up, which is not simulated. If it needs that, replace it with the option modules.`,
    )
  }

  /** Records a part of the message of an error that the JavaScript engine may throw next. */
  expectError(message: string, feature: string, advice: string): void {
    if (!this.thrown.has(message)) this.thrown.set(message, { feature, advice })
  }

  private noteCatchable(error: Error, feature: string, advice: string): void {
    const { environment } = this.host
    if (!this.thrown.has(error.message)) environment.print?.(this.host, `cannot use ${feature}`)
    this.thrown.set(error.message, { feature, advice, thrownAt: environment.now })
  }

  noteOutput(text: string): void {
    for (const [message, gap] of this.thrown) {
      if (!text.includes(message)) continue
      gap.printedAt = this.host.environment.now
      this.warnOf(gap)
    }
  }

  /**
   * Returns the usage error for a process that is failing because of a gap: its fatal error quotes
   * or wraps the gap's error, or it has just printed that and exits.
   */
  explainFailure(fatalError?: unknown): UsageError | undefined {
    const { now } = this.host.environment
    for (const [message, gap] of this.thrown) {
      const isCause =
        fatalError === undefined
          ? gap.printedAt === now
          : inspect(fatalError, { depth: 8, customInspect: false }).includes(message)
      if (isCause) return this.createRefusal(gap.feature, gap.advice)
      if (gap.thrownAt === now) this.warnOf(gap)
    }
    return undefined
  }

  private warnOf({ feature, advice }: Gap): void {
    this.warn(feature, `could not use ${feature}; ${advice}.`)
  }
}
