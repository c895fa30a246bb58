import { computed, effect, signal } from '@preact/signals'
import { countBy, sortBy } from '../simulator/data/collections.ts'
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
export function createColouring(runs: RunSelection) {
  /** The state field whose values colour the lanes. */
  const watchedField = signal<Field | null>(null)
  const watchedFieldChanges = computed(() =>
    watchedField.value === null ? [] : listFieldChanges(runs.run.value, watchedField.value),
  )
  /** Each node's roles over time, for the runs analysed so far. */
  const marks = signal<ReadonlyMap<ShownRun, readonly (readonly LaneMark[])[]>>(new Map())
  /** Message types by descending frequency; types that occur only in the what-if run come last. */
  const types = computed(() => {
    const branch = runs.branchRun.value
    return [
      ...new Set([...listMessageTypes(runs.original), ...(branch ? listMessageTypes(branch) : [])]),
    ]
  })
  /** The assignment of colours to epochs, message types or field values. */
  const hues = computed((): Hues => {
    if (watchedField.value === null) return assignHues(runs.original.flights, types.value)
    return {
      by: 'value',
      name: watchedField.value.path.join('.'),
      hueByKey: new Map(),
      getFlightHue: () => 0,
    }
  })
  const fieldMarksCache = new WeakMap<ShownRun, { field: Field; marks: readonly LaneMark[][] }>()

  /** Keeps `marks` up to date for the shown runs, computing them after the next frame. */
  function trackMarks(): void {
    effect(() => {
      const shownRuns = [runs.run.value, runs.otherRun.value].filter((run) => run !== null)
      whenIdle(() => {
        const cached = marks.peek()
        marks.value = new Map(
          shownRuns.map(
            (run) => [run, cached.get(run) ?? computeLaneMarks(run, getNodeStatus)] as const,
          ),
        )
      })
    })
  }

  /** The lane marks of a run: values of the watched field if there is one, otherwise roles. */
  function getLaneMarks(run: ShownRun): readonly (readonly LaneMark[])[] | null {
    const field = watchedField.value
    if (field === null) return marks.value.get(run) ?? null
    const cached = fieldMarksCache.get(run)
    if (cached?.field === field) return cached.marks
    const fieldMarks = computeFieldMarks(run, field)
    fieldMarksCache.set(run, { field, marks: fieldMarks })
    return fieldMarks
  }

  return { watchedField, watchedFieldChanges, marks, types, hues, trackMarks, getLaneMarks }
}

function listMessageTypes({ flights }: ShownRun): string[] {
  const counts = countBy(flights, ({ message }) => message.type)
  return sortBy(counts, ([, count]) => -count).map(([type]) => type)
}

/** Defers expensive work until after the next frame is painted. */
export function whenIdle(work: () => void): void {
  requestAnimationFrame(() => setTimeout(work, 30))
}
