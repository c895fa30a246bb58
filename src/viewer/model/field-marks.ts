import { shortJson } from '../../trace/short-json.ts'
import { type Field, listFieldChanges } from './field-changes.ts'
import { hueCount } from './hues.ts'
import type { LaneMark } from './lane-marks.ts'
import type { ShownRun } from './shown-run.ts'

/** Lane marks for a field's values at every node that has it. Equal values get the same colour. */
export function computeFieldMarks(run: ShownRun, { path }: Field): LaneMark[][] {
  const valueIndices = new Map<string, number>()
  return run.recording.nodes.map((_, node) =>
    listFieldChanges(run, { node, path })
      .filter(({ value }) => value !== undefined)
      .map(({ entry, value }) => {
        const role = shortJson(value, 24)
        const index = valueIndices.get(role) ?? valueIndices.size
        valueIndices.set(role, index)
        return {
          from: run.timeline.times[entry]!,
          entry,
          role,
          epoch: '',
          strong: false,
          colour: (index % hueCount) + 1,
        }
      }),
  )
}
