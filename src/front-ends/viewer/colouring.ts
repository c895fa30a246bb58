import { computed, effect, signal } from '@preact/signals'
import { countBy, sortBy } from '../../simulator/data/collections.ts'
import { type Field, listFieldChanges } from './model/field-changes.ts'
import { computeFieldMarks } from './model/field-marks.ts'
import { assignHues, type Hues } from './model/hues.ts'
import { computeLaneMarks, type LaneMark } from './model/lane-marks.ts'
import type { ShownRun } from './model/shown-run.ts'
import type { RunSelection } from './run-selection.ts'
import { getNodeStatus } from './views/shared/node-status.ts'

/**
 * The colours of lanes and messages: by role and message type, or by the value of a watched field.
 */
export class Colouring {
  private readonly runs: RunSelection
  /** The state field whose values colour the lanes. */
  readonly watchedField = signal<Field | null>(null)
  readonly watchedFieldChanges = computed(() =>
    this.watchedField.value === null
      ? []
      : listFieldChanges(this.runs.run.value, this.watchedField.value),
  )
  /** Each node's roles over time, for the runs analysed so far. */
  readonly marks = signal<ReadonlyMap<ShownRun, readonly (readonly LaneMark[])[]>>(new Map())
  /** Message types by descending frequency; types that occur only in the what-if run come last. */
  readonly types = computed(() => {
    const branch = this.runs.branchRun.value
    return [
      ...new Set([
        ...listMessageTypes(this.runs.original),
        ...(branch ? listMessageTypes(branch) : []),
      ]),
    ]
  })
  /** The assignment of colours to epochs, message types or field values. */
  readonly hues = computed((): Hues => {
    if (this.watchedField.value === null)
      return assignHues(this.runs.original.flights, this.types.value)
    return {
      by: 'value',
      name: this.watchedField.value.path.join('.'),
      hueByKey: new Map(),
      getFlightHue: () => 0,
    }
  })
  private readonly fieldMarksCache = new WeakMap<
    ShownRun,
    { field: Field; marks: readonly LaneMark[][] }
  >()

  constructor(runs: RunSelection) {
    this.runs = runs
  }

  /** Keeps `marks` up to date for the shown runs, computing them after the next frame. */
  trackMarks(): void {
    effect(() => {
      const shownRuns = [this.runs.run.value, this.runs.otherRun.value].filter(
        (run) => run !== null,
      )
      whenIdle(() => {
        const cached = this.marks.peek()
        this.marks.value = new Map(
          shownRuns.map(
            (run) => [run, cached.get(run) ?? computeLaneMarks(run, getNodeStatus)] as const,
          ),
        )
      })
    })
  }

  /** The lane marks of a run: values of the watched field if there is one, otherwise roles. */
  getLaneMarks(run: ShownRun): readonly (readonly LaneMark[])[] | null {
    const field = this.watchedField.value
    if (field === null) return this.marks.value.get(run) ?? null
    const cached = this.fieldMarksCache.get(run)
    if (cached?.field === field) return cached.marks
    const fieldMarks = computeFieldMarks(run, field)
    this.fieldMarksCache.set(run, { field, marks: fieldMarks })
    return fieldMarks
  }
}

function listMessageTypes({ flights }: ShownRun): string[] {
  const counts = countBy(flights, ({ message }) => message.type)
  return sortBy(counts, ([, count]) => -count).map(([type]) => type)
}

/** Defers expensive work until after the next frame is painted. */
export function whenIdle(work: () => void): void {
  requestAnimationFrame(() => setTimeout(work, 30))
}
