import { always, type NodeKind, type Property } from 'lightcone'

/**
 * Ann writes first, and no line of hers may follow one of Ben's. Lines start with the writer's
 * name.
 */
export function annStopsInTime(file: NodeKind<{ lines: string[] }>): Property {
  return always("ann writes nothing in ben's turn", file, (files) => {
    for (const { lines } of files) {
      const benStart = lines.findIndex((line) => line.startsWith('ben'))
      const late = lines.find(
        (line, index) => benStart >= 0 && index > benStart && line.startsWith('ann'),
      )
      if (late !== undefined) return `'${late}' stands below '${lines[benStart]}'`
    }
    return true
  })
}
