// Maps the `--model` option of `check-history` to a checker: linearizability, transaction
// isolation, or the guarantees of a specific system.

import { isTransaction } from '../../../simulator/checkers/formats/conventions.ts'
import type { History } from '../../../simulator/checkers/history.ts'
import { noDependenciesReason } from '../../../simulator/checkers/isolation/check.ts'
import {
  type ConsistencyModel,
  parseConsistencyModel,
} from '../../../simulator/checkers/isolation/consistency-model.ts'
import type { IsolationResult } from '../../../simulator/checkers/isolation/findings.ts'
import { checkListAppend } from '../../../simulator/checkers/isolation/lists/list-append.ts'
import {
  checkReadWriteRegister,
  type RegisterOptions,
} from '../../../simulator/checkers/isolation/registers/read-write-register.ts'
import { checkLinearizability } from '../../../simulator/checkers/linearizability/check.ts'
import {
  countCheckedOperations,
  type Model,
} from '../../../simulator/checkers/linearizability/model.ts'
import { casRegister } from '../../../simulator/checkers/models/cas-register.ts'
import { counter } from '../../../simulator/checkers/models/counter.ts'
import { keyValue } from '../../../simulator/checkers/models/key-value.ts'
import { multiRegister } from '../../../simulator/checkers/models/multi-register.ts'
import { mutex } from '../../../simulator/checkers/models/mutex.ts'
import { queue } from '../../../simulator/checkers/models/queue.ts'
import { register } from '../../../simulator/checkers/models/register.ts'
import { set } from '../../../simulator/checkers/models/set.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean, parseName } from '../../../simulator/kernel/nearest.ts'
import type { HistoryVerdict } from '../../../simulator/properties/history/history-property.ts'
import { checkBank } from '../../../simulator/properties/jepsen/bank.ts'
import { checkSetFull } from '../../../simulator/properties/jepsen/set-full.ts'
import type { CheckerHooks, HistoryChecker, ParsedHistory } from './history-checker.ts'
import { type Contract, contracts, normalizeHistory, type Vocabulary } from './history-contracts.ts'
import { checkEachKey, type KeyVerdict } from './independent-keys.ts'

/** The command-line options that say how to read a history, and which model to check it against. */
export interface HistoryCheckOptions {
  readonly model?: string
  /** The value before the first write: `nil` or JSON. */
  readonly initial?: string
  /** Whether a failed operation reveals the state: `ignored` or `observed`. */
  readonly failures: string
  readonly consistency?: string
  /** Comma-separated assumptions, which depend on the model. */
  readonly assume?: string
  readonly format?: string
  /** `independent` if values are `[key, value]` pairs, or `single`. */
  readonly keys?: string
  /** `file` or `time`: which order counts if timestamps go backwards. */
  readonly order?: string
}

/**
 * A model with its types erased. Operations come from a file and are validated against the
 * vocabulary before the model sees them.
 */
interface ModelEntry extends Vocabulary {
  /** @param options The option `initial`, if it was given. */
  createModel(options: object, failures: 'ignored' | 'observed'): Model<unknown, unknown, unknown>
}

const initialOption = (initial: unknown) => (initial === undefined ? {} : { initial })

const models: Readonly<Record<string, ModelEntry>> = {
  register: { functions: ['read', 'write'], createModel: register },
  'cas-register': {
    functions: ['read', 'write', 'cas'],
    createModel: (options, failures) => casRegister({ ...options, failures }),
    argumentRules: { cas: ['[from, to]', (value) => Array.isArray(value) && value.length === 2] },
  },
  'key-value': {
    functions: ['read', 'write', 'append'],
    createModel: keyValue,
  },
  'multi-register': {
    functions: ['txn'],
    createModel: multiRegister,
    microOperations: ['r', 'w'],
    argumentRules: {
      txn: ['a list of ["r", key, value] and ["w", key, value]', isTransaction],
    },
  },
  counter: {
    functions: ['read', 'add'],
    createModel: counter,
    argumentRules: { add: ['a number', Number.isFinite] },
  },
  queue: { functions: ['enqueue', 'dequeue'], createModel: (_, failures) => queue({ failures }) },
  set: { functions: ['add', 'remove', 'contains', 'read'], createModel: set },
  mutex: { functions: ['acquire', 'release'], createModel: (_, failures) => mutex({ failures }) },
}

interface IsolationEntry extends Vocabulary {
  readonly check: (history: History, options: RegisterOptions) => IsolationResult
  /** The default consistency level. */
  readonly level: ConsistencyModel
}

const registers = { check: checkReadWriteRegister, functions: ['txn'], microOperations: ['r', 'w'] }

const isolationModels: Readonly<Record<string, IsolationEntry>> = {
  'list-append': {
    check: checkListAppend,
    functions: ['txn'],
    microOperations: ['r', 'append'],
    level: 'strict-serializable',
  },
  'rw-register': { ...registers, level: 'strict-serializable' },
  // Long fork (`jepsen.tests.long-fork`: two reads see two writes in opposite orders) is allowed by
  // parallel snapshot isolation but not by snapshot isolation.
  'long-fork': { ...registers, level: 'snapshot-isolation' },
}

/** Per-register assumptions, keyed by `--assume` value. */
const assumptions = {
  'writes-follow-reads': { writesFollowReads: true },
  'sequential-keys': { sequentialKeys: true },
  'linearizable-keys': { linearizableKeys: true },
} as const satisfies Record<string, RegisterOptions>

/**
 * Validates the options and creates the checker, before any history is read.
 * @throws UsageError for invalid options.
 */
export function createHistoryChecker(checkOptions: HistoryCheckOptions): HistoryChecker {
  const { model: name = '', consistency, initial, assume } = checkOptions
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
  // A contract is the set of guarantees that one specific system gives its clients.
  const contract = contracts[name]
  if (contract !== undefined) return createContractChecker(name, contract, checkOptions)
  const failures = parseChoice('--failures', checkOptions.failures, ['ignored', 'observed'])
  if (assume !== undefined && name !== 'rw-register' && name !== 'bank')
    throw new UsageError(
      `Expected --assume with --model rw-register or bank only, got it with ${name}, which needs no assumptions.`,
    )
  const isolation = isolationModels[name]
  if (isolation !== undefined) {
    const level = parseConsistencyModel(consistency ?? isolation.level)
    const assumed = (assume?.split(',') ?? []).map(
      (item) =>
        assumptions[parseChoice('--assume', item.trim(), Object.keys(assumptions) as never[])],
    )
    const options: RegisterOptions = Object.assign(
      { level },
      initialOption(parseInitial(initial)),
      ...assumed,
    )
    return (history, hooks) => {
      const transactions = normalizeHistory(name, isolation, history)
      let isComplete = true
      const check = (limits: Pick<RegisterOptions, 'effort'>) =>
        checkEachKey(transactions, hooks, (operations) => {
          const result = isolation.check(operations, { ...options, ...limits })
          isComplete &&= result.verdict !== 'unknown' || result.complete
          return summarizeIsolationResult(result)
        })
      const result = check({})
      if (result.verdict !== 'unknown' || isComplete) return result
      // A search ran out of its step budget (`effort`). Report that, then retry without one.
      hooks.onEarlyVerdict(result)
      return check({ effort: Number.MAX_SAFE_INTEGER })
    }
  }
  if (name === 'bank') {
    if (consistency !== undefined)
      throw new UsageError(
        'Expected no --consistency with --model bank, whose reads have to show one total.',
      )
    if (assume !== undefined) parseChoice('--assume', assume, ['negative-balances'])
    const options = { initial: parseInitial(initial), negativeBalances: assume !== undefined }
    return (history) =>
      checkBank(normalizeHistory(name, { functions: ['read', 'transfer'] }, history), options)
  }
  if (consistency !== undefined && consistency !== 'linearizable')
    throw new UsageError(
      `Expected --consistency with --model ${name} to be linearizable, got '${consistency}'; isolation levels go with --model ${Object.keys(isolationModels).join(' or ')}.`,
    )
  if (name === 'set-full') {
    const elements = initial === undefined ? undefined : (parseInitial(initial) ?? [])
    if (elements !== undefined && !Array.isArray(elements))
      throw new UsageError(`Expected --initial with --model set-full to be a list, got ${initial}.`)
    const options = { linearizable: consistency !== undefined, initial: elements }
    return (history) =>
      checkSetFull(normalizeHistory(name, { functions: ['add', 'read'] }, history), options)
  }
  const { createModel, ...vocabulary } = models[name]!
  const startsEmpty = ['queue', 'set', 'mutex'].includes(name)
  if (startsEmpty && !equal(parseInitial(initial) || [], []))
    throw new UsageError(
      `Expected no --initial with --model ${name}, which starts empty; put the operations that fill it at the start of the history.`,
    )
  const model = createModel(initialOption(parseInitial(initial)), failures)
  const assumption =
    initial === undefined && !startsEmpty
      ? `\nThis assumes the initial value ${formatValue(model.initial())}; --initial sets another.`
      : ''
  return (history, hooks) => {
    const operations = normalizeHistory(name, vocabulary, history)
    // The models without transactions separate the keys themselves.
    if (vocabulary.microOperations === undefined)
      return checkLinearizable(operations, model, assumption, hooks)
    return checkEachKey(operations, hooks, (transactions, keyHooks) => ({
      ...checkLinearizable(transactions, model, assumption, keyHooks),
      isVacuous: countCheckedOperations(transactions, model) === 0,
    }))
  }
}

/** @throws UsageError for an option that the contract does not support. */
function createContractChecker(
  name: string,
  contract: Contract,
  { initial, assume, consistency }: HistoryCheckOptions,
): HistoryChecker {
  for (const [option, value] of Object.entries({ initial, assume, consistency }))
    if (value !== undefined && !contract.supportedOptions.some((supported) => supported === option))
      throw new UsageError(
        `Expected no --${option} with --model ${name}, whose guarantees are fixed.`,
      )
  return contract.createChecker({
    initial: parseInitial(initial),
    assume: assume?.split(',').map((item) => item.trim()) ?? [],
  })
}

/** @param assumption added to the explanation if one operation alone contradicts the model */
function checkLinearizable(
  history: ParsedHistory,
  model: Model<unknown, unknown, unknown>,
  assumption: string,
  { stop, onEarlyVerdict }: CheckerHooks,
): HistoryVerdict {
  const unexplained: HistoryVerdict = {
    verdict: 'invalid',
    explanation: 'The history is not linearizable; a larger --budget may find the cause.',
    details: {},
  }
  const result = checkLinearizability(history, model, {
    budget: Number.MAX_SAFE_INTEGER,
    stop,
    onViolation: () => onEarlyVerdict(unexplained),
  })
  const { steps } = result
  switch (result.verdict) {
    case 'linearizable':
      if (countCheckedOperations(history, model) > 0)
        return { verdict: 'valid', explanation: 'The history is linearizable.', details: { steps } }
      return {
        verdict: 'unknown',
        explanation:
          'No operation returned anything that depends on the state, so this history could not have shown a violation.',
        details: { steps },
      }
    case 'not-linearizable': {
      if (result.violation === undefined) return { ...unexplained, details: { steps } }
      const { stuck, minimal, explanation } = result.violation
      return {
        verdict: 'invalid',
        explanation: minimal.length === 1 ? explanation + assumption : explanation,
        details: { steps, stuck, minimal, explanation },
      }
    }
    case 'unknown': {
      const undecided = result.undecided.map((key) => key ?? null)
      const explanation = 'Not decided within the budget; a larger --budget may help.'
      return { verdict: 'unknown', explanation, details: { steps, undecided } }
    }
    default:
      return result satisfies never
  }
}

function summarizeIsolationResult(result: IsolationResult): KeyVerdict {
  const { verdict, reason, level, counts, ruledOut, strongestLeft, anomalies } = result
  const shown = anomalies.filter(({ forbidden }) => forbidden).slice(0, 3)
  const explanation = [
    reason,
    ...shown.map((anomaly) => anomaly.explanation),
    ...(ruledOut.length > 0 ? [`Ruled out: ${ruledOut.join(', ')}, and all stronger models.`] : []),
  ].join('\n')
  const explanations = anomalies.map(({ name, forbidden, explanation }) => ({
    name,
    forbidden,
    explanation,
  }))
  const details = {
    consistency: level,
    reason,
    counts,
    ruledOut,
    strongestLeft,
    anomalies: explanations,
  }
  return {
    verdict,
    explanation,
    details,
    isVacuous: reason === noDependenciesReason,
  }
}

/** Parses Clojure's `nil` or JSON. Anything else is treated as a string. */
function parseInitial(text: string | undefined): unknown {
  if (text === undefined) return undefined
  if (text === 'nil') return null
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/**
 * Validates an option's value.
 * @throws UsageError listing the allowed values.
 */
export function parseChoice<const Name extends string>(
  option: string,
  text: string,
  names: readonly Name[],
): Name {
  return parseName(text, names, `${option} to be ${names.join(' or ')}`)
}
