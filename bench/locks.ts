/**
 * `npm run bench -- locks [seeds]`: prints which guarantee each lock service keeps under each fault,
 * over 30 seeds by default.
 */
import { loadScenarios } from '../src/front-ends/cli/options/scenario-arguments.ts'
import { formatGuaranteeTable } from './locks/promises.ts'

const scenarios = await loadScenarios(['scenarios/locks'])
console.log(
  formatGuaranteeTable(
    scenarios.map(({ scenario }) => scenario),
    Number(process.argv[2] ?? 30),
  ),
)
