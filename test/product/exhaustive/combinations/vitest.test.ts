// The cells of docs/combinations.md whose front end runs in vitest.

import { testCellsBySuite } from '../../combinations/cell-tests.ts'
import { listCells } from '../../combinations/cells.ts'
import { isCommand } from '../../combinations/user-project.ts'

testCellsBySuite(listCells().filter((cell) => !isCommand(cell)))
