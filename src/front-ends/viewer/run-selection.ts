import { computed, signal } from '@preact/signals'
import type { ReportOrigin } from '../../failures/recording/report-origin.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import type { EmbeddedData } from './embedded-data.ts'
import { markStepEntries } from './model/failure-focus.ts'
import { createShownRun, type ShownRun } from './model/shown-run.ts'
import { applyChanges, type Change, undoChange } from './model/what-if/changes.ts'
import { findDivergence } from './model/what-if/divergence.ts'

/** The run with the what-if changes applied, or the error that prevented it. */
type Branch = { readonly run: ShownRun } | { readonly problem: string }

/** Size of the LRU cache of branches. */
const maxCachedBranches = 4

/** The recorded runs, the what-if branch made from one of them, and which is shown. */
export class RunSelection {
  private readonly origin: ReportOrigin
  private readonly branches = new Map<string, Branch>()
  /** Whether the baseline is the shrunk run, if there is one, instead of the original. */
  readonly prefersShrunk = signal(false)
  /** The what-if changes that define the branch. */
  readonly changes = signal<readonly Change[]>([])
  readonly showsBranch = signal(false)
  /** `null` if there are no what-if changes. */
  readonly branch = computed(() => this.getBranch(this.changes.value))
  /** The run that the changes apply to, and that the branch is compared with. */
  readonly baseline = computed(() => (this.prefersShrunk.value && this.shrunk) || this.original)
  /** The run of the branch, if there is a branch and it could be run. */
  readonly branchRun = computed(() => {
    const { value } = this.branch
    return value !== null && 'run' in value ? value.run : null
  })
  /** The displayed run. */
  readonly run = computed(
    () => (this.showsBranch.value && this.branchRun.value) || this.baseline.value,
  )
  /** The run that is not selected; `null` without a branch. */
  readonly otherRun = computed(() =>
    this.run.value === this.branchRun.value ? this.baseline.value : this.branchRun.value,
  )
  /** The first entry (index in the event log) at which the baseline and the branch differ. */
  readonly divergence = computed(
    () =>
      this.otherRun.value && findDivergence(this.run.value.timeline, this.otherRun.value.timeline),
  )
  /** The time of the divergence: that of the earlier of the two events that differ. */
  readonly divergedAt = computed(() => {
    const entry = this.divergence.value
    if (entry === null) return null
    const runs = [this.run.value, this.otherRun.value!]
    return Math.min(...runs.flatMap(({ timeline }) => timeline.times[entry] ?? []))
  })
  /** Marks the entries of the explanation, if the run that it describes is shown alone. */
  readonly stepEntries = computed(() => {
    const steps = this.origin.explained?.steps ?? []
    const isShown = this.run.value === this.explained && this.otherRun.value === null
    return isShown && steps.length > 0
      ? markStepEntries(steps, this.run.value, this.origin.explained!.overview.steps)
      : null
  })
  /** The message that each entry delivers or drops. */
  readonly flightsByEnd = computed(
    () => new Map(this.run.value.flights.map((flight) => [flight.end, flight])),
  )
  /** The messages sent while each entry was handled. */
  readonly flightsByOrigin = computed(() => groupBy(this.run.value.flights, ({ origin }) => origin))
  readonly original: ShownRun
  /** The smallest run with the same failure; `null` if the original passes or is that run. */
  readonly shrunk: ShownRun | null
  /** The run that the failure's explanation describes (shrunk if any); `null` without a failure. */
  readonly explained: ShownRun | null

  constructor({ recording, shrunk: shrunkRecording, live, origin }: EmbeddedData) {
    this.origin = origin
    const cited = origin.explained?.overview.citedOperations
    this.original = createShownRun('original', recording, live, shrunkRecording ? [] : cited)
    this.shrunk =
      shrunkRecording &&
      createShownRun(
        'shrunk',
        shrunkRecording,
        live?.restrictTo(origin.explained!.property) ?? null,
        cited,
      )
    this.explained = origin.explained && (this.shrunk ?? this.original)
  }

  /** Returns the changes that remain if the one at this index is undone. */
  listChangesWithout(index: number): Change[] {
    return undoChange(this.changes.value, index, (changes) => {
      const branch = this.getBranch(changes)
      return branch !== null && 'run' in branch ? branch.run.recording : undefined
    })
  }

  private getBranch(changes: readonly Change[]): Branch | null {
    const baseline = this.baseline.value
    if (changes.length === 0 || baseline.live === null) return null
    const key = serialize([baseline.name, changes])
    const cached = this.branches.get(key) ?? createBranch(baseline, changes)
    this.branches.delete(key)
    this.branches.set(key, cached)
    if (this.branches.size > maxCachedBranches)
      this.branches.delete(this.branches.keys().next().value!)
    return cached
  }
}

function createBranch(baseline: ShownRun, changes: readonly Change[]): Branch {
  // The baseline may check only the property of its failure, but a change can violate any other.
  const live = baseline.live!.restrictTo(null)
  try {
    const plan = applyChanges(baseline.recording.plan, changes, live)
    const recorded = live.record(plan)
    const isUndecided = recorded.verdict === 'passed' && live.decide(plan) === 'undecided'
    const verdict = isUndecided ? 'undecided' : recorded.verdict
    return { run: createShownRun('branch', { ...recorded, verdict }, live) }
  } catch (error) {
    if (error instanceof Error) return { problem: error.message }
    throw error
  }
}
