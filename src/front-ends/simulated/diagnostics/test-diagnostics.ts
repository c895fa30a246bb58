import type { RunChecks } from '../../../real-code/inline/checks/run-checks.ts'
import type { Batch } from '../../../search/campaign/batch.ts'
import { listSkippedDistributions } from '../../../search/campaign/batch-diagnostics.ts'
import { decide } from '../../../search/campaign/verdict.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { type Diagnostic, DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import type { AcceptedFailure } from '../../../simulator/simulation/faults/fault-log.ts'
import { reportDecision } from '../../testing/report-diagnostics.ts'
import type { AssertionCoverage } from '../checks/assertion-coverage.ts'
import type { OuterProperty } from '../generated/outer-property.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { decideTest } from './vacuous-pass.ts'

export const skippedCleanupNote: Diagnostic = {
  code: 'not-explored',
  subject: 'skipped-cleanup',
  message:
    'the remaining long runs were skipped, because one reached a limit before its body had cleaned up, and left state outside the body. Raise until or events.',
}

const idleCommands: Diagnostic = {
  code: 'never-ran',
  case: 'idle-commands',
  subject: 'commands',
  message:
    "no generated command ever ran. Pass the commands to fc.asyncModelRun, and make sure that some command's check accepts the initial model.",
}

interface TestScope {
  readonly isSingleRun: boolean
  readonly isSharded: boolean
  readonly outerProperty: OuterProperty | undefined
}

/** Collects the diagnostics of an inline test's runs, and reports them when the test ends. */
export class TestDiagnostics {
  private readonly inline: InlineScenario
  private readonly coverage: AssertionCoverage
  readonly found = new DiagnosticSet()
  private readonly readValues = new Set<string>()
  private readonly definedValues = new Set<string>()
  private readonly knownFailures = new Map<string, boolean>()
  /** For each known failure, whether each of its selectors of faults has accepted it. */
  private readonly acceptedFaults = new Map<string, Map<string, boolean>>()

  constructor(inline: InlineScenario, coverage: AssertionCoverage) {
    this.inline = inline
    this.coverage = coverage
  }

  addRun(state: RunChecks): void {
    if (state.hasConditions) this.coverage.addCheck()
    for (const name of state.readValues) this.readValues.add(name)
    for (const name of state.definedValues) this.definedValues.add(name)
    for (const [name, hasFailed] of state.knownFailures)
      this.knownFailures.set(name, hasFailed || this.knownFailures.get(name) === true)
    if (state.hasDroppedWork)
      this.found.add({
        code: 'dropped-work',
        subject: 'unawaited-work',
        message:
          'work that the test body did not await was dropped before it had finished, with any checks in it. Await it, or run a background loop on a node.',
      })
  }

  addAccepted(failures: Iterable<AcceptedFailure>): void {
    for (const { name, selectors, declaredSelectors } of failures) {
      this.knownFailures.set(name, true)
      const uses = getOrCreate(this.acceptedFaults, name, () => new Map<string, boolean>())
      for (const selector of declaredSelectors)
        uses.set(selector, uses.get(selector) || selectors.includes(selector))
    }
  }

  /** Names what a passing test has accepted. */
  describeKnownFailures(): string[] {
    return [...this.knownFailures]
      .filter(([, hasFailed]) => hasFailed)
      .map(([name]) => {
        const lines = [...(this.acceptedFaults.get(name) ?? [])].flatMap(([text, isUsed]) =>
          isUsed ? `\n  ${text}` : [],
        )
        const faults = lines.length === 0 ? '.' : ` after these faults:${lines.join('')}`
        return `Accepted the known failure '${name}'${faults}`
      })
  }

  /** @throws Error if a diagnostic leaves the test undecided, or a failed check would be lost. */
  report(batch: Batch, { isSingleRun, isSharded, outerProperty }: TestScope): void {
    const { inline, found } = this
    const { scenario } = inline
    inline.firstRuns.check({ hasFailed: false })
    if (batch.failed === 0) this.addUncheckedCode()
    if (!isSingleRun) this.addFixedFailures()
    const { hiddenFailure, hasCommands, hasRunCommand } = inline.getObservations()
    if (hasCommands && !hasRunCommand && batch.failed === 0) found.add(idleCommands)
    if (hiddenFailure)
      found.add({ code: 'hidden-failure', subject: 'assertion', message: hiddenFailure })
    const own = [
      ...found.list(),
      ...(batch.failed === 0 ? inline.listFakeWarnings() : []),
      ...(isSingleRun ? listSkippedDistributions(scenario) : []),
    ]
    // A run that fails as expected ends before it has exercised everything.
    const counts = (diagnostic: Diagnostic) =>
      batch.failed === 0 || diagnostic.code !== 'not-exercised' || own.includes(diagnostic)
    const { diagnostics } = decideTest(scenario, batch, {
      extent: isSharded || outerProperty ? 'sample' : 'whole',
      isReplay: isSingleRun,
      diagnostics: own,
      select: (all) => outerProperty?.filterDiagnostics(all.filter(counts)) ?? all.filter(counts),
    })
    // The other reasons have been thrown, or are the failure that the test expects.
    const error = reportDecision(decide([], diagnostics))
    if (error !== null) throw error
  }

  /** A shard, or a budget that has left faults out, may not have tried the faults of a selector. */
  addUnusedSelectors({ callCoverage }: Batch, isWholeTest: boolean): void {
    if (!isWholeTest || callCoverage?.skipped.singleFaults) return
    for (const [name, uses] of this.acceptedFaults) {
      const unused = [...uses].flatMap(([selector, isUsed]) => (isUsed ? [] : selector))
      if (unused.length > 0)
        this.found.add({
          code: 'not-exercised',
          subject: name,
          message: `the known failure '${name}' never followed ${unused.join(' or ')}. Correct or remove that, unless a longer search needs it.`,
        })
    }
  }

  private addFixedFailures(): void {
    for (const [name, hasFailed] of this.knownFailures)
      if (!hasFailed)
        this.found.add({
          code: 'not-exercised',
          subject: name,
          message: `the known failure '${name}' occurred in no run. If it is fixed, make it an ordinary check.`,
        })
  }

  private addUncheckedCode(): void {
    const { coverage, found } = this
    const { unknownHosts, brokenTasks } = this.inline.getObservations()
    for (const diagnostic of [...unknownHosts.describe(), ...brokenTasks.describe()])
      found.add(diagnostic)
    for (const name of this.readValues)
      if (!this.definedValues.has(name))
        found.add({
          code: 'suspicious-code',
          case: 'missing-value',
          subject: `${name}/value`,
          message: `the value of '${name}' is read, but always undefined. Its function must return one, and not await endless work.`,
        })
    // Beside other checks, the pass is true, and the assertion may be meant for a rare outcome.
    const severity = coverage.hasChecked() ? {} : ({ case: 'unreached-check' } as const)
    for (const [index, message] of coverage.describeUnreached().entries())
      found.add({ code: 'not-checked', ...severity, subject: `assertion-${index + 1}`, message })
  }
}
