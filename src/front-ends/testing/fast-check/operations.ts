import * as fc from 'fast-check'
import type { BankInput } from '../../../protocols/problems/machines/bank.ts'
import type { KeyValueClientOperation } from '../../../protocols/problems/workloads/key-value-client.ts'
import type { LogClientOperation } from '../../../protocols/problems/workloads/replicated-log-client.ts'
import type { TransactionClientOperation } from '../../../protocols/problems/workloads/transaction-client.ts'
import type { KeyValueInput } from '../../../simulator/checkers/models/key-value.ts'
import type { RegisterInput } from '../../../simulator/checkers/models/register.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeOperation } from '../../../simulator/node/definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { largeSubsequences } from './lists.ts'
import { isArbitrary } from './sampling.ts'

/** Validates an argument that must be an arbitrary, possibly from another copy of fast-check. */
export const checkArbitrary = is.satisfying<fc.Arbitrary<unknown>>(
  'a fast-check arbitrary, such as fc.constant([])',
  isArbitrary,
)

/** Limits on the number and pace of a client's operations. */
export interface OperationConstraints {
  /**
   * The maximum number of operations.
   * @defaultValue 10
   */
  readonly maxLength?: number
  /**
   * The longest pause before an operation, in µs.
   * @defaultValue 200 ms
   */
  readonly pause?: Micros
}

/** Constraints on generated operations that have keys. */
export interface KeyedOperationConstraints extends OperationConstraints {
  /**
   * The number of keys, which are named k1, k2, ….
   * @defaultValue 2
   */
  readonly keys?: number
}

const operationChecks = { maxLength: is.integer({ min: 0 }), pause: is.time({ min: 0 }) }
const checkKeyed = is.options<KeyedOperationConstraints>({ ...operationChecks, keys: is.integer() })
const checkUnkeyed = is.options<OperationConstraints>(operationChecks)

/**
 * An arbitrary of the operations that one of the scenario's clients draws from a seed, or a
 * subsequence of them. It works for any client and shrinks by dropping operations.
 */
export function drawnOperations<S extends Scenario, Id extends NodeId>(
  scenario: S,
  client: Id,
): fc.Arbitrary<readonly NodeOperation<S['nodes'][Id]>[]>
export function drawnOperations(
  scenario: Scenario,
  client: NodeId,
): fc.Arbitrary<readonly unknown[]> {
  // `planOf` generates a run's inputs from a seed. An empty `swarm` keeps the parameters fixed.
  is.node(Object.keys(planOf({ ...scenario, swarm: {} }, 0).operations))(
    client,
    'the client of drawnOperations()',
  )
  return fullOperationLists(scenario, client).chain(largeSubsequences)
}

/** All operations that a client of a scenario draws from a seed. */
export function fullOperationLists(
  scenario: Scenario,
  client: NodeId,
): fc.Arbitrary<readonly unknown[]> {
  return fc
    .nat({ max: 1_000_000 })
    .map((seed) => planOf({ ...scenario, faults: [], swarm: {} }, seed).operations[client] ?? [])
}

/**
 * Lists of operations with a pause before each (`after`, in µs). `make` gets the operation's
 * number, from 1, so that it can produce unique values.
 */
function timedOperations<Part, Operation>(
  part: fc.Arbitrary<Part>,
  { maxLength = 10, pause = ms(200) }: OperationConstraints,
  make: (part: Part, number: number) => Operation,
) {
  const after = fc.nat({ max: Math.floor(pause / ms(1)) }).map((count) => ms(count))
  return fc.array(fc.tuple(after, part), { maxLength, size: 'max' }).map((list) =>
    list.map(([pauseBefore, value], index) => ({
      after: pauseBefore,
      ...make(value, index + 1),
    })),
  )
}

function keyArbitrary({ keys = 2 }: KeyedOperationConstraints): fc.Arbitrary<string> {
  return fc.integer({ min: 1, max: keys }).map((number) => `k${number}`)
}

/**
 * Operations for a `logClient` of a key-value store: reads, appends and writes, with unique values.
 */
export function keyValueOperations(
  client: NodeId,
  constraints: KeyedOperationConstraints = {},
): fc.Arbitrary<(LogClientOperation & { readonly input: KeyValueInput })[]> {
  is.name()(client, 'the client of keyValueOperations()')
  checkKeyed(constraints, 'keyValueOperations()')
  const f = fc.constantFrom('read', 'append', 'write')
  return timedOperations(
    fc.tuple(f, keyArbitrary(constraints)),
    constraints,
    ([kind, key], number) => {
      const value = `${client}.${number}`
      const input: KeyValueInput =
        kind === 'read'
          ? { f: 'read', key }
          : kind === 'append'
            ? { f: 'append', key, value }
            : { f: 'write', key, value: [value] }
      return { input }
    },
  )
}

/** Operations for a `keyValueClient`: register reads and writes, with unique values. */
export function registerOperations(
  client: NodeId,
  constraints: KeyedOperationConstraints = {},
): fc.Arbitrary<KeyValueClientOperation[]> {
  is.name()(client, 'the client of registerOperations()')
  checkKeyed(constraints, 'registerOperations()')
  return timedOperations(
    fc.tuple(fc.boolean(), keyArbitrary(constraints)),
    constraints,
    ([isWrite, key], number) => {
      const input: RegisterInput = isWrite
        ? { f: 'write', key, value: `${client}.${number}` }
        : { f: 'read', key }
      return { input }
    },
  )
}

/**
 * Operations for any client that takes them as `{ after, input }`: a pause in µs, and the input.
 */
export function operations<Input>(
  input: fc.Arbitrary<Input>,
  constraints: OperationConstraints = {},
): fc.Arbitrary<{ readonly after: Micros; readonly input: Input }[]> {
  checkArbitrary(input, 'the input of operations()')
  checkUnkeyed(constraints, 'operations()')
  return timedOperations(input, constraints, (value) => ({ input: value }))
}

/** Operations for a `transactionClient`, each with a coordinator. */
export function transactionOperations<Input>(
  coordinators: readonly NodeId[],
  input: fc.Arbitrary<Input>,
  constraints: OperationConstraints = {},
): fc.Arbitrary<TransactionClientOperation<Input>[]> {
  is.nameList()(coordinators, 'the coordinators of transactionOperations()')
  checkArbitrary(input, 'the input of transactionOperations()')
  checkUnkeyed(constraints, 'transactionOperations()')
  const part = fc.tuple(fc.constantFrom(...coordinators), input)
  return timedOperations(part, constraints, ([coordinator, value]) => ({
    coordinator,
    input: value,
  }))
}

/** Transfers between accounts, and reads of all balances: inputs of `transferTransactions`. */
export function transferInputs(
  accounts: readonly string[],
  amountMax = 20,
): fc.Arbitrary<BankInput> {
  is.list(is.name(), { min: 2, distinct: true })(accounts, 'the accounts of transferInputs()')
  is.integer()(amountMax, 'the largest amount of transferInputs()')
  const pair = fc.shuffledSubarray([...accounts], { minLength: 2, maxLength: 2 })
  return fc.oneof(
    fc.constant<BankInput>({ f: 'read' }),
    fc.tuple(pair, fc.integer({ min: 1, max: amountMax })).map(
      ([[from, to], amount]): BankInput => ({
        f: 'transfer',
        from: from!,
        to: to!,
        amount,
      }),
    ),
  )
}
