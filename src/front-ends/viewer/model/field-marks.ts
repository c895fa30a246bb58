import { getOrCreate } from '../../../simulator/data/collections.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { type Field, listFieldChanges } from './field-changes.ts'
import { hueCount } from './hues.ts'
import type { LaneMark } from './lane-marks.ts'
import type { ShownRun } from './shown-run.ts'

/**
 * Labels and colours each node's lane (its line in the diagram) by the values of a state field.
 * Equal values get the same colour.
 */
export function computeFieldMarks(run: ShownRun, { path }: Field): LaneMark[][] {
  const valueIndices = new Map<string, number>()
  return run.recording.nodes.map((_, node) =>
    listFieldChanges(run, { node, path })
      .filter(({ value }) => value !== undefined)
      .map(({ entry, value }) => {
        // The value is shown where a lane otherwise shows the node's role, without emphasis.
        const role = shortJson(value, 24)
        const index = getOrCreate(valueIndices, role, () => valueIndices.size)
        return {
          from: run.timeline.times[entry]!,
          entry,
          role,
          epoch: '',
          isEmphasized: false,
          colour: (index % hueCount) + 1,
        }
      }),
  )
}
