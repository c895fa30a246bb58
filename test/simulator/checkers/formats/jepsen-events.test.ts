import { expect, it } from 'vitest'
import {
  createHistoryChecker,
  type HistoryCheckOptions,
} from '../../../../src/platform/runner/history/history-models.ts'
import { ednLinesOf } from '../../../../src/simulator/checkers/formats/edn-lines.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import type { History, Operation } from '../../../../src/simulator/checkers/history.ts'
import { CONSISTENCY_MODELS } from '../../../../src/simulator/checkers/isolation/consistency-model.ts'
import type { Property } from '../../../../src/simulator/properties/property.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { importScenario, scenarioPaths } from '../../../scenarios/scenario-paths.ts'

type Input = Record<string, unknown> & { readonly f: string }

/**
 * Returns the `check-history` options for a property, or `null` if the command has no model for it.
 */
function chooseQuestion(
  { name }: Property,
  history: History<Input>,
): Partial<HistoryCheckOptions> | null {
  const has = (f: string) => history.some(({ input }) => input.f === f)
  const mentions = (text: string) => JSON.stringify(history).includes(text)
  if ((CONSISTENCY_MODELS as readonly string[]).includes(name))
    return { model: mentions('["w",') ? 'rw-register' : 'list-append', consistency: name }
  if (name === 'ordered sequential consistency') return { model: 'zookeeper' }
  if (name !== 'linearizability' || has('transfer')) return null
  if (has('add') || history.some(({ output }) => output === 0)) return { model: 'counter' }
  const hasLists = history.some(
    ({ input, output }) => input.f !== 'cas' && Array.isArray(output ?? input.value),
  )
  return { model: has('append') || hasLists ? 'key-value' : 'cas-register' }
}

/** What any checker can depend on, in a form that is the same before and after an export. */
function summarize(history: History<Input>) {
  const positions = history.flatMap(({ invoked, returned }) => [invoked, returned ?? -1])
  const ranks = new Map(
    [...new Set(positions)].sort((a, b) => a - b).map((position, rank) => [position, rank]),
  )
  return history.map(
    ({ input: { f, key = '', value = null, from, to, amount }, ...rest }: Operation<Input>) => ({
      f,
      key,
      value: f === 'transfer' && value === null ? { from, to, amount } : value,
      outcome: rest.outcome,
      output: rest.outcome === 'ok' ? (rest.output ?? null) : null,
      positions: [ranks.get(rest.invoked), ranks.get(rest.returned ?? -1)],
    }),
  )
}

/** Returns the number of verdicts that were compared through the models of `check-history`. */
async function expectSameVerdicts(name: string): Promise<number> {
  const scenario = await importScenario(name)
  const history = simulate(scenario, { seed: 1 }).history as History<Input>
  if (history.length === 0) return 0
  if (history.some(({ input }) => typeof input?.f !== 'string')) {
    expect(() => [...ednLinesOf(history)]).toThrow('cannot be exported')
    return 0
  }
  const imported = readHistory([...ednLinesOf(history)].join('\n'))
  expect(summarize(imported as History as History<Input>)).toEqual(summarize(history))

  let compared = 0
  for (const property of [...scenario.holds, ...scenario.violates]) {
    const { rule } = property
    if (rule?.type !== 'history') continue
    const isViolated = (one: History) => typeof rule.judge(one) === 'string'
    if (property.name === 'intact logs') expect(isViolated(imported)).toBe(isViolated(history))
    const question = chooseQuestion(property, history)
    if (question === null) continue
    const limits = { stop: () => false, onEarlyVerdict: () => undefined }
    const { verdict } = createHistoryChecker({ failures: 'ignored', ...question })(imported, limits)
    expect(verdict === 'invalid', property.name).toBe(isViolated(history))
    compared++
  }
  return compared
}

it.each(['cassandra/two-compare-and-sets', 'crdts/a-counter-that-agrees-refuses-service'])(
  'check-history gives the verdict of the run for the export of %s',
  async (name) => expect(await expectSameVerdicts(name)).toBe(1),
)

it.for(scenarioPaths.map((path) => path.slice('./scenarios/'.length, -'.ts'.length)))(
  'the history of %s is exported without loss, or refused',
  { tags: 'slow' },
  async (name) => {
    await expectSameVerdicts(name)
  },
)
