/**
 * `npm run bench -- steps [filter words] [--folder <path>]`: explains one failure of each bug, and
 * prints its steps, the CPU time, and what becomes of its saved file after each refactoring and after
 * the fix. Exits with 1 if a fixed version fails. `--folder` keeps the failures that were found.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { multiPaxos, raft, withParameters } from 'lightcone'
import { multiPaxosSwarmTest } from 'lightcone/paxos'
import { raftSwarmTest } from 'lightcone/raft'
import { coordinator, twoPhaseCommitSwarmTest } from 'lightcone/two-phase-commit'
import { createRecordFromExplanation } from '../../src/failures/recording/create-failure-record.ts'
import { addSchedule, addSteps } from '../../src/failures/regression/record-schedule.ts'
import { recordSteps } from '../../src/failures/steps/record-steps.ts'
import { sliceSteps } from '../../src/failures/steps/slice.ts'
import { restrictToProperty } from '../../src/failures/trials/trial-runner.ts'
import { replaySavedFailures } from '../../src/platform/corpus/replay-selected.ts'
import { explainWithinBudget } from '../../src/platform/runner/reports/budgeted-explanation.ts'
import { selectVariant } from '../../src/simulator/simulation/scenario/swarm.ts'
import { searchForViolation } from '../bugs/hunt.ts'
import {
  halfConfirmsRead,
  learnsAnyBallot,
  removalsOverlap,
  reusesIds,
  snapshotDropsSuffix,
  unionElects,
} from '../bugs/variants.ts'
import * as caspaxos from '../search-targets/published/caspaxos.ts'
import * as epaxos from '../search-targets/published/epaxos.ts'
import * as zyzzyva from '../search-targets/published/zyzzyva.ts'
import * as craq from '../search-targets/published-held-out/craq.ts'
import * as dbft from '../search-targets/published-held-out/dbft.ts'
import * as fastHotStuff from '../search-targets/published-held-out/fast-hotstuff.ts'
import { applyRefactoring, refactorings } from './refactorings.js'

const plant = (variants, createTest, correct) =>
  Object.entries(variants).map(([name, variant]) => ({
    name,
    buggy: createTest(variant),
    fixed: createTest(correct),
  }))

/** The bugs that violate a safety property. */
const cases = [
  ...Object.entries({ caspaxos, epaxos, zyzzyva, craq, dbft, fastHotStuff }).map(
    ([name, { default: fixed, bugs }]) => ({
      name,
      buggy: withParameters(fixed, { bug: bugs[0] }),
      fixed,
    }),
  ),
  ...plant(
    { removalsOverlap, unionElects, halfConfirmsRead, snapshotDropsSuffix },
    raftSwarmTest,
    raft,
  ),
  ...plant({ learnsAnyBallot }, multiPaxosSwarmTest, multiPaxos),
  ...plant({ reusesIds }, twoPhaseCommitSwarmTest, coordinator),
]

const seeds = 300
/** The search near a file gets the share that it has among this many, so that the steps decide. */
const failureCount = 100

const { values, positionals: words } = parseArgs({
  options: { folder: { type: 'string' } },
  allowPositionals: true,
})
const readCpuSeconds = () => process.cpuUsage().user / 1e6
const omitBoots = (steps) => steps.filter(({ kind }) => kind !== 'boot')
const median = (numbers) => {
  const sorted = numbers.toSorted((a, b) => a - b)
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2
}

function findFailure({ name, buggy }) {
  const path = values.folder && join(values.folder, `${name}.json`)
  if (path && existsSync(path)) return JSON.parse(readFileSync(path, 'utf8'))
  const { found } = searchForViolation(buggy, 'adversary', { first: 1, seeds, stop: () => false })
  if (path) {
    mkdirSync(values.folder, { recursive: true })
    writeFileSync(path, JSON.stringify(found))
  }
  return found
}

/** Explains a failure as `explain --alone` does. */
function measureExplanation(scenario, { plan, violation }) {
  const start = readCpuSeconds()
  const explanation = explainWithinBudget(scenario, plan, violation.property, {})
  return { explanation, explaining: readCpuSeconds() - start }
}

function check(scenario, failure) {
  // Only the first is replayed, with its share of the budget.
  const failures = Array(failureCount).fill({ path: '', failure, role: 'own' })
  const [{ status, result, stale }] = replaySavedFailures(scenario, failures)
  const outcome = result?.outcome ?? status
  if (outcome === 'passes') return stale ? 'stale' : 'holds'
  return outcome === 'reproduced' || outcome === 'drifted' ? 'fails' : outcome
}

function measure({ name, buggy, fixed }, found) {
  const { explanation, explaining } = measureExplanation(buggy, found)
  const source = { engine: '', scenario: name }
  const { original: _, ...failure } = addSteps(
    buggy,
    addSchedule(buggy, createRecordFromExplanation(explanation, source)),
  )
  const variant = selectVariant(buggy, failure.plan)
  const restricted = restrictToProperty(variant, failure.property)
  const recorded = recordSteps(restricted, failure.plan)
  const slice = omitBoots(sliceSteps(restricted, recorded, { budget: 200_000 }) ?? recorded.steps)
  const hasHandlers = (id) => variant.nodes[id].definition.run === null
  const type = slice.findLast(
    ({ from, node }) => from !== node && [from, node].every(hasHandlers),
  )?.name
  const start = readCpuSeconds()
  const afterFix = check(fixed, failure)
  return {
    checking: readCpuSeconds() - start,
    steps: omitBoots(recorded.steps).length,
    slice: slice.length,
    explaining,
    edited: Object.values(refactorings).map((create) =>
      check(applyRefactoring(variant, create(type)), failure),
    ),
    afterFix,
  }
}

function printRow(title, cells) {
  console.log(title.padEnd(22) + cells.map((cell) => String(cell).padEnd(11)).join(''))
}

const results = []
printRow('', ['steps', 'slice', 'CPU time', ...Object.keys(refactorings), 'fixed'])
for (const each of cases) {
  if (words.length > 0 && !words.some((word) => each.name.includes(word))) continue
  const found = findFailure(each)
  if (found === null) {
    printRow(each.name, ['not found'])
    continue
  }
  const result = measure(each, found)
  const time = `${result.explaining.toFixed(1)} s`
  printRow(each.name, [result.steps, result.slice, time, ...result.edited, result.afterFix])
  results.push(result)
}
const list = (field) => results.flatMap((result) => result[field])
const count = (outcome) => list('edited').filter((other) => other === outcome).length
console.log(
  `\nMedian steps: ${median(list('steps'))}, of which ${median(list('slice'))} are in the slice`,
)
console.log(
  `After a refactoring: ${count('fails')} of ${list('edited').length} fail, ${count('stale')} are stale, ${count('holds')} hold`,
)
console.log(`Checking a fixed failure takes ${median(list('checking')).toFixed(1)} s in the median`)
if (list('afterFix').includes('fails')) process.exitCode = 1
