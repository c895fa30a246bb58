import { computed, signal } from '@preact/signals'
import type { LiveScenario } from '../explore/recording/live-scenario.ts'
import { groupBy } from '../simulator/data/collections.ts'
import { serialize } from '../simulator/data/serialize.ts'
import type { Plan } from '../simulator/simulation/scenario/plan.ts'
import type { EmbeddedData } from './embedded-data.ts'
import { markStepEntries } from './model/failure-focus.ts'
import { createShownRun, type ShownRun } from './model/shown-run.ts'
import { applyChanges, type Change, selectBasePlan } from './model/what-if/changes.ts'
import { findDivergence } from './model/what-if/divergence.ts'

/** The run with the what-if changes applied, or the error that prevented it. */
type Branch = { readonly run: ShownRun } | { readonly problem: string }

/** Size of the LRU cache of branches. */
const maxCachedBranches = 4

/**
 * The recorded runs, the what-if branch made from one of them, and which is shown. A leading change
 * of type `shrunk` selects the shrunk run as the baseline.
 */
export function createRunSelection({
  recording,
  shrunk: shrunkRecording,
  live,
  origin,
}: EmbeddedData) {
  const branches = new Map<string, Branch>()
  /** The what-if changes that define the branch. */
  const changes = signal<readonly Change[]>([])
  const showsBranch = signal(false)
  /** `null` if there are no what-if changes. */
  const branch = computed(() => getBranch(changes.value))
  /**
   * The run that the branch is compared with: the original, or the shrunk run if the changes apply
   * to that.
   */
  const baseline = computed(() => getBaseline(changes.value))
  /** The run of the branch, if there is a branch and it could be run. */
  const branchRun = computed(() => {
    const { value } = branch
    return value !== null && 'run' in value ? value.run : null
  })
  /** The displayed run. */
  const run = computed(() => (showsBranch.value && branchRun.value) || baseline.value)
  /** The run that is not selected; `null` without a branch. */
  const otherRun = computed(() =>
    run.value === branchRun.value ? baseline.value : branchRun.value,
  )
  /** The first entry (index in the event log) at which the baseline and the branch differ. */
  const divergence = computed(
    () => otherRun.value && findDivergence(run.value.timeline, otherRun.value.timeline),
  )
  /** Marks the entries of the explanation, if the run that it describes is shown alone. */
  const stepEntries = computed(() => {
    const steps = origin.told?.steps ?? []
    const isShown = run.value === explained && otherRun.value === null
    return isShown && steps.length > 0 ? markStepEntries(steps, run.value) : null
  })
  /** The message that each entry delivers or drops. */
  const flightsByEnd = computed(
    () => new Map(run.value.flights.map((flight) => [flight.end, flight])),
  )
  /** The messages sent while each entry was handled. */
  const flightsByOrigin = computed(() => groupBy(run.value.flights, ({ origin }) => origin))

  const original = createShownRun('original', recording, live)
  /** The smallest run with the same failure; `null` if the original passes or is that run. */
  const shrunk =
    shrunkRecording &&
    createShownRun('shrunk', shrunkRecording, live?.restrictTo(origin.told!.property) ?? null)
  /** The run that the failure's explanation describes (shrunk if any); `null` without a failure. */
  const explained = origin.told && (shrunk ?? original)

  /**
   * All nodes' states after `step` simulation steps (0 is right after boot); `null` if the run
   * cannot be replayed. A step handles one event, and may write several entries to the event log.
   */
  function getStatesAfter(step: number) {
    return run.value.rewinder?.getSnapshots(step) ?? null
  }

  function getBaseline([first]: readonly Change[]): ShownRun {
    return (first?.type === 'shrunk' && shrunk) || original
  }

  function getBranch(changes: readonly Change[]): Branch | null {
    const { live } = getBaseline(changes)
    if (changes.every(({ type }) => type === 'shrunk') || live === null) return null
    const key = serialize(changes)
    const cached = branches.get(key) ?? createBranch(changes, live)
    branches.delete(key)
    branches.set(key, cached)
    if (branches.size > maxCachedBranches) branches.delete(branches.keys().next().value!)
    return cached
  }

  function createBranch(changes: readonly Change[], live: LiveScenario): Branch {
    try {
      const plan = applyChanges(recording.plan, changes, live, origin.told?.plan ?? null)
      return { run: createShownRun('branch', live.record(plan), live) }
    } catch (error) {
      if (error instanceof Error) return { problem: error.message }
      throw error
    }
  }

  return {
    original,
    shrunk,
    explained,
    changes,
    showsBranch,
    branch,
    baseline,
    branchRun,
    run,
    otherRun,
    divergence,
    stepEntries,
    /** The plan (the inputs of a run) that the changes' fault indices refer to. */
    get basePlan(): Plan {
      return live === null
        ? recording.plan
        : selectBasePlan(recording.plan, changes.value, live, origin.told?.plan ?? null)
    },
    flightsByEnd,
    flightsByOrigin,
    getStatesAfter,
  }
}

export type RunSelection = ReturnType<typeof createRunSelection>
