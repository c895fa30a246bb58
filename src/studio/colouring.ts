import { computed, effect, signal } from '@preact/signals'
import { type Field, fieldChanges } from './model/field-changes.ts'
import { fieldMarks } from './model/field-marks.ts'
import { type Hues, huesOf } from './model/hues.ts'
import { type Mark, marksOf } from './model/marks.ts'
import type { ShownRun } from './model/shown-run.ts'
import type { RunSelection } from './run-selection.ts'
import { standingOf } from './views/view-of.ts'

/** The colours of lanes and messages: by role and message type, or by the value of a followed field. */
export class Colouring {
  private readonly runs: RunSelection
  /** The field that one follows. */
  readonly followed = signal<Field | null>(null)
  /** What the followed field was, from when on. */
  readonly changesOfField = computed(() =>
    this.followed.value === null ? [] : fieldChanges(this.runs.run.value, this.followed.value),
  )
  /** What each node is, from when on; of the runs that have been gone through. */
  readonly marks = signal<ReadonlyMap<ShownRun, readonly (readonly Mark[])[]>>(new Map())
  /** The types of message of the original by how many there are; those that only the branch has come last. */
  readonly types = computed(() => {
    const branch = this.runs.branch.value
    return [
      ...new Set([...typesOf(this.runs.original), ...(branch && 'run' in branch ? typesOf(branch.run) : [])]),
    ]
  })
  /** What the colours tell. */
  readonly hues = computed((): Hues => {
    const hues = huesOf(this.runs.original.flights, this.types.value)
    if (this.followed.value === null) return hues
    return { by: 'value', name: this.followed.value.path.join('.'), of: new Map(), ofFlight: () => 0 }
  })
  private readonly fieldMarks = new WeakMap<ShownRun, { field: Field; marks: readonly Mark[][] }>()

  constructor(runs: RunSelection) {
    this.runs = runs
  }

  /** Keeps `marks` up to date for the shown runs, computing them after the next frame. */
  trackMarks(): void {
    effect(() => {
      const runs = [this.runs.run.value, this.runs.beside.value].filter((run) => run !== null)
      whenIdle(() => {
        const known = this.marks.peek()
        this.marks.value = new Map(
          runs.map((run) => [run, known.get(run) ?? marksOf(run, standingOf)] as const),
        )
      })
    })
  }

  /** What the lanes show of a run: the field that one follows, or else what each node is. */
  marksFor(run: ShownRun): readonly (readonly Mark[])[] | null {
    const followed = this.followed.value
    return followed === null ? (this.marks.value.get(run) ?? null) : this.marksOfField(run, followed)
  }

  private marksOfField(run: ShownRun, field: Field): readonly (readonly Mark[])[] {
    const known = this.fieldMarks.get(run)
    if (known?.field === field) return known.marks
    const marks = fieldMarks(run, field)
    this.fieldMarks.set(run, { field, marks })
    return marks
  }
}

function typesOf({ flights }: ShownRun): string[] {
  const counts = new Map<string, number>()
  for (const { message } of flights) counts.set(message.type, (counts.get(message.type) ?? 0) + 1)
  return [...counts].sort((a, b) => b[1] - a[1]).map(([type]) => type)
}

/** Does what goes through a whole run after the next picture, not before. */
export function whenIdle(work: () => void): void {
  requestAnimationFrame(() => setTimeout(work, 30))
}
