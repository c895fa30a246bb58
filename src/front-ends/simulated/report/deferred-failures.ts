import { withDeepStacks } from '../../../real-code/inline/stack-frames.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { listOwnFrames } from '../../../simulator/kernel/error-origin.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { FailingTrial } from '../known/failing-faults.ts'

/** The distinct failures of a test with the option `keepGoing`, which are reported when it ends. */
export class DeferredFailures {
  private readonly byIdentity = new Map<string, { count: number; report(): Error }>()
  private readonly failingTrials = new Map<string, FailingTrial[]>()
  private readonly identities = new WeakMap<Run, string>()
  private readonly repeat: (run: Run) => Run

  constructor(repeat: (run: Run) => Run) {
    this.repeat = repeat
  }

  /** Returns the growing list of the systematic runs that fail like this run. */
  getFailingTrials(run: Run): FailingTrial[] {
    return getOrCreate(this.failingTrials, this.identify(run), () => [])
  }

  has(run: Run): boolean {
    return this.byIdentity.size > 0 && this.byIdentity.has(this.identify(run))
  }

  /** @param announce Is called for the first run of each failure, and returns its `report`. */
  add(run: Run, announce: () => () => Error): void {
    const known = this.byIdentity.get(this.identify(run))
    if (known === undefined)
      this.byIdentity.set(this.identify(run), { count: 1, report: announce() })
    else known.count++
  }

  /**
   * @param interruptions The error that ended the campaign early, if any.
   * @throws the only error, or an `AggregateError` of several.
   */
  throwIfAny(...interruptions: unknown[]): void {
    const failures = [...this.byIdentity.values()]
    const errors = [...failures.map(({ report }) => report()), ...interruptions]
    if (errors.length === 0) return
    if (errors.length === 1) throw errors[0]
    const lines = errors.map((error, index) => {
      const [headline] = getErrorMessage(error).split('\n')
      return `${index + 1}. ${headline} (${pluralize(failures[index]?.count ?? 1, 'run')})`
    })
    throw new AggregateError(errors, [`${errors.length} distinct failures:`, ...lines].join('\n'))
  }

  /** Repeats the run with deep stack traces if its error lacks a source location. */
  private identify(run: Run): string {
    const violation = run.violations[0]!
    if (violation.stack === undefined || listOwnFrames(violation).length > 0)
      return identifyFailure(violation)
    return getOrCreate(this.identities, run, () => {
      const [repeated] = withDeepStacks(() => this.repeat(run)).violations
      // State in a module may make the repetition fail with another error.
      return identifyFailure(repeated?.message === violation.message ? repeated : violation)
    })
  }
}
