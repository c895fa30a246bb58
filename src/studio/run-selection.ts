import { computed, signal } from '@preact/signals'
import { serialize } from '../data/serialize.ts'
import type { LiveScenario } from '../explore/recording/live-scenario.ts'
import type { NodeMoment } from '../explore/recording/rewinder.ts'
import type { Plan } from '../simulation/plan.ts'
import type { Carried } from './carried.ts'
import { begunPlan, type Change, changedPlan } from './model/changes.ts'
import type { Flight } from './model/messages.ts'
import { partingOf } from './model/parting.ts'
import { type ShownRun, shownRun } from './model/shown-run.ts'

/** The run of other changes, or why there is none. */
type Branch = { readonly run: ShownRun } | { readonly problem: string }

/** How many branches are kept, for who goes back to one. */
const remembered = 4

/** The original run, the what-if branch made from it, and which of the two is shown. */
export class RunSelection {
  private readonly carried: Carried
  readonly original: ShownRun
  private readonly branches = new Map<string, Branch>()
  /** How the run is to go on otherwise. */
  readonly changes = signal<readonly Change[]>([])
  readonly looksAtBranch = signal(false)
  /** The run with the changes, or why there is none; `null` without changes. */
  readonly branch = computed(() => this.branchOf(this.changes.value))
  /** The run that the branch is held against: the original, or the shrunk failure when that is what was changed. */
  readonly basis = computed(() => {
    const [first, ...more] = this.changes.value
    const shrunk = first?.type === 'shrunk' && more.length > 0 ? this.branchOf([first]) : null
    return shrunk !== null && 'run' in shrunk ? shrunk.run : this.original
  })
  /** The run that one looks at. */
  readonly run = computed(() => {
    const branch = this.branch.value
    return this.looksAtBranch.value && branch !== null && 'run' in branch ? branch.run : this.basis.value
  })
  /** The other run, when there are two. */
  readonly beside = computed(() => {
    const branch = this.branch.value
    if (branch === null || !('run' in branch)) return null
    return this.run.value === branch.run ? this.basis.value : branch.run
  })
  /** The first entry that the original and the branch do not have in common. */
  readonly parting = computed(() => {
    const beside = this.beside.value
    return beside === null ? null : partingOf(this.run.value.timeline, beside.timeline)
  })
  private readonly flightsByEntry = computed(() => flightsByEntry(this.run.value))

  constructor(carried: Carried) {
    this.carried = carried
    this.original = shownRun('original', carried.recording, carried.live)
  }

  /** The plan whose faults the changes count. */
  get begunPlan(): Plan {
    const { live, recording, origin } = this.carried
    const own = recording.plan
    return live === null ? own : begunPlan(own, this.changes.value, live, origin.told?.plan ?? null)
  }

  /** The message that an entry delivers or loses. */
  flightEndingAt(entry: number): Flight | null {
    return this.flightsByEntry.value.ending.get(entry) ?? null
  }

  /** The messages that were sent as an entry was handled. */
  flightsFrom(entry: number): readonly Flight[] {
    return this.flightsByEntry.value.from.get(entry) ?? []
  }

  momentAfter(step: number): readonly NodeMoment[] | null {
    return this.run.value.rewinder?.after(step) ?? null
  }

  private branchOf(changes: readonly Change[]): Branch | null {
    const { live } = this.carried
    if (changes.length === 0 || live === null) return null
    const key = serialize(changes)
    const known = this.branches.get(key) ?? this.newBranch(changes, live)
    this.branches.delete(key)
    this.branches.set(key, known)
    if (this.branches.size > remembered) this.branches.delete(this.branches.keys().next().value!)
    return known
  }

  private newBranch(changes: readonly Change[], live: LiveScenario): Branch {
    const { recording, origin } = this.carried
    const isShrunk = changes.length === 1 && changes[0]!.type === 'shrunk'
    try {
      const plan = changedPlan(recording.plan, changes, live, origin.told?.plan ?? null)
      return { run: shownRun(isShrunk ? 'shrunk' : 'branch', live.record(plan), live) }
    } catch (error) {
      if (error instanceof Error) return { problem: error.message }
      throw error
    }
  }
}

function flightsByEntry({ flights }: ShownRun) {
  const ending = new Map<number, Flight>()
  const from = new Map<number, Flight[]>()
  for (const flight of flights) {
    if (flight.end >= 0) ending.set(flight.end, flight)
    const others = from.get(flight.origin)
    if (others) others.push(flight)
    else if (flight.origin >= 0) from.set(flight.origin, [flight])
  }
  return { ending, from }
}
