import { test } from 'vitest'
import { cells, needsDatabase } from '../../search/systematic/victim-cells.ts'
import { checkCell } from '../../search/systematic/victim-check.ts'

// `test/environments/servers/victims.test.ts` has the other cells.
test.for(cells.filter(({ mode }) => !needsDatabase(mode)))(
  'a systematic run breaks the victim of $name, in $nodeKind',
  (cell) => checkCell(cell),
)
