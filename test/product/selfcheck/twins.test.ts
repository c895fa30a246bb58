// Relation 7: a failure that was found, shrunk and saved on a program with a bug does not fail its
// corrected twin. These twins tolerate exactly the declared faults, and nothing beyond them.

import * as fc from 'fast-check'
import {
  chaos,
  degradations,
  lateMessages,
  ms,
  partitions,
  type Scenario,
  seconds,
} from 'lightcone'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { replaySaved } from '../../platform/corpus/replay-one.ts'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import type { Alarm, Alarms } from './relations/alarm.ts'
import { callToUphold } from './relations/campaigns.ts'
import { asyncPrograms } from './twins/async-programs.ts'
import { arrangements, buildGroups, type GroupsCase, generatorPairs } from './twins/groups.ts'
import { buildHeartbeats } from './twins/heartbeats.ts'

const timing = { every: ms(300), lastFor: [ms(50), ms(400)] } as const

const messageFaults = {
  late: () => [lateMessages()],
  veryLate: () => [lateMessages({ by: [ms(100), seconds(10)] })],
  partitions: (nodes) => [partitions({ ...timing, nodes }), lateMessages()],
  degradations: () => [degradations({ ...timing, latency: [ms(5), ms(1_200)] })],
  chaos: (nodes) => [chaos({ ...timing, nodes, exclude: ['crash', 'pause', 'slow'] })],
}

interface AsyncCase {
  readonly program: keyof typeof asyncPrograms
  readonly faults: keyof typeof messageFaults
  readonly ending: 'endFaults' | 'healAt'
  readonly firstSeed: number
}

const notFound: Alarm = { name: 'the bug is not found' }

function* checkHandlers(build: (hasBug: boolean) => Scenario, firstSeed: number): Alarms {
  const [bug, fix] = [build(true), build(false)]
  const { corpus } = createCorpus()
  const options = {
    corpus,
    file: import.meta.filename,
    seeds: [firstSeed, firstSeed + 19] as const,
  }
  const found = callToUphold(bug, { ...options, save: true })
  if (found.pass) return yield notFound
  const detail = found.message()
  const [saved] = readCorpus(corpus).saved
  const { outcome, note } = replaySaved(bug, saved)
  if (outcome !== 'reproduced' || note !== undefined)
    yield { name: 'the shrunk run has a fault that is not allowed', detail: [note, detail] }
  const { pass, message } = callToUphold(fix, { ...options, save: false })
  if (!pass) yield { name: 'the fix fails', detail: [message(), detail] }
}

async function checkAsync({ program, faults, ending, firstSeed }: AsyncCase): Promise<Alarm[]> {
  const { corpus } = createCorpus()
  const common: SimulatedOptions = {
    title: 'twins',
    corpus,
    faults: messageFaults[faults](['test', 's']),
    seeds: [firstSeed, firstSeed + 39],
    diagnostics: 'off',
    ...(ending === 'healAt' && { healAt: seconds(3) }),
  }
  /** Returns the report if the test fails. */
  const run = (hasBug: boolean, options: SimulatedOptions) =>
    simulated({ ...common, ...options }, (sim) =>
      asyncPrograms[program](
        sim,
        hasBug,
        ending === 'healAt' ? () => sim.sleep(seconds(5)) : sim.endFaults,
      ),
    ).then(
      () => undefined,
      (error: Error) => error.message,
    )
  const detail = await run(true, { save: true })
  if (detail === undefined) return [notFound]
  const alarms: Alarm[] = []
  const repeated = await run(true, { save: false, budget: 0 })
  if (!/still fails\. Add /.test(repeated ?? '') || repeated.includes('original plan'))
    alarms.push({
      name: 'the shrunk run has a fault that is not allowed',
      detail: [repeated, detail],
    })
  const report = await run(false, { save: false })
  if (report !== undefined) alarms.push({ name: 'the fix fails', detail: [report, detail] })
  return alarms
}

const keyOf = <Table extends object>(table: Table) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]))
const firstSeed = fc.noShrink(fc.integer({ min: 1, max: 1_000_000 }))
/** Not every fault reveals every bug. */
const ignoreMiss = (alarms: Iterable<Alarm>) => [...alarms].filter((alarm) => alarm !== notFound)
const slow = { tags: 'slow', timeout: 0 } as const

const checkGroups = (input: GroupsCase, seed: number) => [
  ...checkHandlers((hasBug) => buildGroups(input, hasBug), seed),
]

test.for<GroupsCase>([
  { generators: 'crashes', arrangement: 'separate', isReversed: false },
  { generators: 'crashes', arrangement: 'together', isReversed: false },
  { generators: 'kills', arrangement: 'separate', isReversed: false },
  { generators: 'machines', arrangement: 'separate', isReversed: true },
  { generators: 'withoutBudget', arrangement: 'separate', isReversed: true },
])('two groups with $generators, $arrangement, keep their limits', slow, (input) => {
  expect(checkGroups(input, 1)).toEqual([])
})

test.for([
  ['stuckFlag', 201],
  ['lostUpdate', 101],
] as const)('no pin of %s outlasts sim.endFaults()', slow, async ([program, seed]) => {
  expect(
    await checkAsync({ program, faults: 'late', ending: 'endFaults', firstSeed: seed }),
  ).toEqual([])
})

test.for(listCaseSeeds(10))('the groups of seed %i raise no alarm', slow, (seed) =>
  requireNoAlarm(
    fc.record({
      generators: keyOf(generatorPairs),
      arrangement: keyOf(arrangements),
      isReversed: fc.boolean(),
      firstSeed,
    }),
    seed,
    (input) => checkGroups(input, input.firstSeed),
  ),
)

test.for(listCaseSeeds(10))('the heartbeats of seed %i raise no alarm', slow, (seed) =>
  requireNoAlarm(fc.record({ faults: keyOf(messageFaults), firstSeed }), seed, (input) => {
    const faults = messageFaults[input.faults](['c', 's'])
    return [...checkHandlers((hasBug) => buildHeartbeats(faults, hasBug), input.firstSeed)]
  }),
)

test.for(listCaseSeeds(20))('the async twins of seed %i raise no alarm', slow, (seed) =>
  requireNoAlarm(
    fc.record({
      program: keyOf(asyncPrograms),
      faults: keyOf(messageFaults),
      ending: fc.constantFrom('endFaults', 'healAt'),
      firstSeed,
    }),
    seed,
    async (input) => ignoreMiss(await checkAsync(input)),
  ),
)
