import { redis } from 'lightcone/databases'
import { test } from 'vitest'
import { cells, needsDatabase } from '../../search/systematic/victim-cells.ts'
import { checkCell } from '../../search/systematic/victim-check.ts'

const database = await redis()

test.for(cells.filter(({ mode }) => needsDatabase(mode)))(
  'a systematic run breaks the victim of $name, in $nodeKind',
  (cell) => checkCell(cell, database),
)
