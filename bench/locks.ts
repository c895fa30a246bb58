/** `npm run bench:locks [seeds]`: which lock service keeps what under which fault, as a table; over 30 seeds unless told. */
import { loadScenarios } from '../src/cli/options/scenario-arguments.ts'
import { promisesTable } from './locks/promises.ts'

const worlds = await loadScenarios(['scenarios/locks'])
console.log(
  promisesTable(
    worlds.map(({ scenario }) => scenario),
    Number(process.argv[2] ?? 30),
  ),
)
