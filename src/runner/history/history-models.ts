import type { ReadOperation } from '../../checkers/formats/drains.ts'
import type { History } from '../../checkers/history.ts'
import { type ConsistencyModel, consistencyModel } from '../../checkers/isolation/consistency-model.ts'
import type { IsolationResult } from '../../checkers/isolation/findings.ts'
import { checkListAppend } from '../../checkers/isolation/list-append.ts'
import { checkReadWriteRegister, type RegisterOptions } from '../../checkers/isolation/read-write-register.ts'
import { checkBank } from '../../checkers/jepsen/bank.ts'
import { checkSetFull } from '../../checkers/jepsen/set-full.ts'
import type { Judgement } from '../../checkers/judgement.ts'
import { checkLinearizability } from '../../checkers/linearizability/check.ts'
import type { Model } from '../../checkers/linearizability/model.ts'
import { casRegister } from '../../checkers/models/cas-register.ts'
import { counter } from '../../checkers/models/counter.ts'
import { keyValue } from '../../checkers/models/key-value.ts'
import { multiRegister } from '../../checkers/models/multi-register.ts'
import { mutex } from '../../checkers/models/mutex.ts'
import { queue } from '../../checkers/models/queue.ts'
import { register } from '../../checkers/models/register.ts'
import { set } from '../../checkers/models/set.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'
import { type Contract, contracts } from './history-contracts.ts'
import { inWordsOf, type Vocabulary } from './history-vocabulary.ts'

/** What is asked of a history. */
export interface HistoryQuestion {
  readonly model?: string
  readonly initial?: string
  readonly failures: string
  readonly consistency?: string
  readonly assume?: string
}

export interface JudgeLimits {
  /** Asked now and then; true ends the search for an answer. */
  readonly stop: () => boolean
  /** Called with what is certain while its explanation is still looked for. */
  readonly onCertain: (judgement: Judgement) => void
}

export type Judge = (history: History<ReadOperation, unknown>, limits: JudgeLimits) => Judgement

interface ModelChoice extends Vocabulary {
  readonly make: (initial: unknown, failures: 'ignored' | 'observed') => Model<never, never, never>
}

/** A model whose inputs were read from a file: their functions are checked before it sees them. */
function choice<State, Input, Output>(
  functions: readonly string[],
  make: (initial: unknown, failures: 'ignored' | 'observed') => Model<State, Input, Output>,
  microOperations?: readonly string[],
): ModelChoice {
  return {
    functions,
    make: make as unknown as ModelChoice['make'],
    ...(microOperations && { microOperations }),
  }
}

const given = (initial: unknown) => (initial === undefined ? {} : { initial })

const models: Readonly<Record<string, ModelChoice>> = {
  register: choice(['read', 'write'], (initial) => register(given(initial))),
  'cas-register': {
    ...choice(['read', 'write', 'cas'], (initial, failures) => casRegister({ ...given(initial), failures })),
    argumentRules: { cas: ['[from, to]', (value) => Array.isArray(value) && value.length === 2] },
  },
  'key-value': choice(['read', 'write', 'append'], (initial) => keyValue(given(initial) as object)),
  'multi-register': choice(['txn'], (initial) => multiRegister(given(initial) as object), ['r', 'w']),
  counter: {
    ...choice(['read', 'add'], (initial) => counter(given(initial) as object)),
    argumentRules: { add: ['a number', Number.isFinite] },
  },
  queue: choice(['enqueue', 'dequeue'], (_, failures) => queue({ failures })),
  set: choice(['add', 'remove', 'contains', 'read'], () => set()),
  mutex: choice(['acquire', 'release'], (_, failures) => mutex({ failures })),
}

interface IsolationChoice extends Vocabulary {
  readonly check: (history: History, options: RegisterOptions) => IsolationResult
  /** What it has to satisfy by default. */
  readonly level: ConsistencyModel
}

const registers = { check: checkReadWriteRegister, functions: ['txn'], microOperations: ['r', 'w'] }

const isolationModels: Readonly<Record<string, IsolationChoice>> = {
  'list-append': {
    check: checkListAppend,
    functions: ['txn'],
    microOperations: ['r', 'append'],
    level: 'strict-serializable',
  },
  'rw-register': { ...registers, level: 'strict-serializable' },
  // Reads that saw two writes in either order (Jepsen's `jepsen.tests.long-fork`) are what snapshot isolation adds to the
  // parallel one.
  'long-fork': { ...registers, level: 'snapshot-isolation' },
}

/** What may be assumed of single registers, by the names of the command line. */
const assumptions = {
  'writes-follow-reads': { writesFollowReads: true },
  'sequential-keys': { sequentialKeys: true },
  'linearizable-keys': { linearizableKeys: true },
} as const satisfies Record<string, RegisterOptions>

/** Settles everything about the question before any history is read. @throws UsageError saying what to write instead. */
export function judgeFor(question: HistoryQuestion): Judge {
  const { model: name = '', consistency, initial, assume } = question
  const names = [
    ...Object.keys(models),
    ...Object.keys(isolationModels),
    'bank',
    'set-full',
    ...Object.keys(contracts),
  ]
  if (!names.includes(name))
    throw new UsageError(
      `Expected --model to be one of ${names.join(', ')}, got ${name === '' ? 'none' : `'${name}'`}.${didYouMean(name, names)}`,
    )
  const contract = contracts[name]
  if (contract !== undefined) return ofContract(name, contract, question)
  const failures = oneOf('--failures', question.failures, ['ignored', 'observed'] as const)
  if (assume !== undefined && name !== 'rw-register' && name !== 'bank')
    throw new UsageError(
      `Expected --assume with --model rw-register or bank only, got it with ${name}, which needs no assumptions.`,
    )
  const isolation = isolationModels[name]
  if (isolation !== undefined) {
    if (initial !== undefined)
      throw new UsageError(`Expected no --initial with --model ${name}, whose objects all begin empty.`)
    const level = consistencyModel(consistency ?? isolation.level)
    const assumed = (assume?.split(',') ?? []).map(
      (each) => assumptions[oneOf('--assume', each.trim(), Object.keys(assumptions) as never[])],
    )
    const options: RegisterOptions = Object.assign({ level }, ...assumed)
    return (history, { onCertain }) => {
      const transactions = inWordsOf(name, isolation, history)
      const result = isolation.check(transactions, options)
      if (result.verdict !== 'unknown' || result.complete) return isolationJudgement(result)
      onCertain(isolationJudgement(result))
      return isolationJudgement(
        isolation.check(transactions, { ...options, effort: Number.MAX_SAFE_INTEGER }),
      )
    }
  }
  if (name === 'bank') {
    if (consistency !== undefined)
      throw new UsageError('Expected no --consistency with --model bank, whose reads have to show one total.')
    if (assume !== undefined) oneOf('--assume', assume, ['negative-balances'])
    const options = { initial: parseInitial(initial), negativeBalances: assume !== undefined }
    return (history) => checkBank(inWordsOf(name, { functions: ['read', 'transfer'] }, history), options)
  }
  if (consistency !== undefined && consistency !== 'linearizable')
    throw new UsageError(
      `Expected --consistency with --model ${name} to be linearizable, got '${consistency}'; isolation levels go with --model ${Object.keys(isolationModels).join(' or ')}.`,
    )
  if (name === 'set-full') {
    const linearizable = consistency !== undefined
    return (history) =>
      checkSetFull(inWordsOf(name, { functions: ['add', 'read'] }, history), { linearizable })
  }
  const { make, ...words } = models[name]!
  const model = make(parseInitial(initial), failures)
  return (history, limits) => linearizabilityJudgement(inWordsOf(name, words, history), model, limits)
}

/** @throws UsageError for an option that says nothing to the contract. */
function ofContract(
  name: string,
  contract: Contract,
  { initial, assume, consistency }: HistoryQuestion,
): Judge {
  for (const [option, value] of Object.entries({ initial, assume, consistency }))
    if (value !== undefined && !contract.takes.some((taken) => taken === option))
      throw new UsageError(
        `Expected no --${option} with --model ${name}, which knows what the system promises.`,
      )
  return contract.judge({
    initial: parseInitial(initial),
    assume: assume?.split(',').map((each) => each.trim()) ?? [],
  })
}

function linearizabilityJudgement(
  history: History<ReadOperation, unknown>,
  model: Model<never, never, never>,
  { stop, onCertain }: JudgeLimits,
): Judgement {
  const unexplained: Judgement = {
    verdict: 'invalid',
    explanation: 'The history is not linearizable; a larger --budget may tell why.',
    details: {},
  }
  const answer = checkLinearizability(history as History<never, never>, model, {
    budget: Number.MAX_SAFE_INTEGER,
    stop,
    onViolation: () => onCertain(unexplained),
  })
  const { steps } = answer
  switch (answer.verdict) {
    case 'linearizable':
      if (history.some(({ outcome }) => outcome === 'ok'))
        return { verdict: 'valid', explanation: 'The history is linearizable.', details: { steps } }
      return {
        verdict: 'unknown',
        explanation: 'No operation returned anything, so this history could not have shown a violation.',
        details: { steps },
      }
    case 'not-linearizable': {
      if (answer.violation === undefined) return { ...unexplained, details: { steps } }
      const { stuck, minimal, explanation } = answer.violation
      return { verdict: 'invalid', explanation, details: { steps, stuck, minimal, explanation } }
    }
    case 'unknown': {
      const undecided = answer.undecided.map((key) => key ?? null)
      const explanation = 'Not decided within the budget; a larger --budget may help.'
      return { verdict: 'unknown', explanation, details: { steps, undecided } }
    }
    default:
      return answer satisfies never
  }
}

function isolationJudgement(result: IsolationResult): Judgement {
  const { verdict, reason, level, counts, ruledOut, strongestLeft, anomalies } = result
  const shown = anomalies.filter(({ forbidden }) => forbidden).slice(0, 3)
  const explanation = [
    reason,
    ...shown.map((anomaly) => anomaly.explanation),
    ...(ruledOut.length > 0 ? [`Ruled out: ${ruledOut.join(', ')}, and all that is stronger.`] : []),
  ].join('\n')
  const explanations = anomalies.map(({ name, forbidden, explanation: text }) => ({
    name,
    forbidden,
    explanation: text,
  }))
  const details = { consistency: level, reason, counts, ruledOut, strongestLeft, anomalies: explanations }
  return { verdict, explanation, details }
}

/** Clojure's `nil`, or JSON; what is neither is taken for a text. */
function parseInitial(text: string | undefined): unknown {
  if (text === undefined) return undefined
  if (text === 'nil') return null
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/** The name that an option was given. @throws UsageError naming all that it may be. */
export function oneOf<const Name extends string>(option: string, text: string, names: readonly Name[]): Name {
  const found = names.find((name) => name === text)
  if (found === undefined)
    throw new UsageError(
      `Expected ${option} to be ${names.join(' or ')}, got '${text}'.${didYouMean(text, names)}`,
    )
  return found
}
