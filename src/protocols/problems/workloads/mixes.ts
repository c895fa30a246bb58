// Random operation generators for each data type. As in Jepsen, `f` names an operation.

import type { ListAppend, Transaction } from '../../../simulator/checkers/isolation/transaction.ts'
import type { CasRegisterInput } from '../../../simulator/checkers/models/cas-register.ts'
import type { CounterInput } from '../../../simulator/checkers/models/counter.ts'
import type { KeyValueInput } from '../../../simulator/checkers/models/key-value.ts'
import type { MutexInput } from '../../../simulator/checkers/models/mutex.ts'
import type { QueueInput } from '../../../simulator/checkers/models/queue-operations.ts'
import type { RegisterInput } from '../../../simulator/checkers/models/register.ts'
import type { SetInput } from '../../../simulator/checkers/models/set.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { BankInput } from '../machines/bank.ts'
import { createKeyChooser, type KeyOptions, keysShape } from './keys.ts'
import type { Workload } from './workload.ts'

/** Reads and writes of registers, each value written only once. */
// @__NO_SIDE_EFFECTS__
export function registerWorkload(options: KeyOptions = {}): Workload<RegisterInput> {
  is.options(keysShape)(options, 'registerWorkload()')
  const chooseKey = createKeyChooser(options)
  return {
    name: 'register',
    next(random, client, operationNumber) {
      const key = chooseKey(random)
      // `chance(a, b)` is true with probability a/b.
      return random.chance(1, 2)
        ? { f: 'read', key }
        : { f: 'write', key, value: `${client}.${operationNumber}` }
    },
    isRead,
  }
}

/**
 * Reads, writes and compare-and-sets of small numbers, from 1 to `values`, so that comparisons
 * often succeed.
 */
export function casWorkload(
  options: KeyOptions & { readonly values?: number } = {},
): Workload<CasRegisterInput> {
  is.options({ ...keysShape, values: is.integer() })(options, 'casWorkload()')
  const { values = 5 } = options
  const chooseKey = createKeyChooser(options)
  return {
    name: 'cas-register',
    next(random) {
      const key = chooseKey(random)
      const drawValue = () => random.int(1, values)
      const roll = random.int(1, 4)
      if (roll === 1) return { f: 'write', key, value: drawValue() }
      return roll === 2 ? { f: 'cas', key, value: [drawValue(), drawValue()] } : { f: 'read', key }
    },
    isRead,
  }
}

/** Reads, appends and occasional overwrites of lists. Each value is written only once. */
// @__NO_SIDE_EFFECTS__
export function keyValueWorkload(options: KeyOptions = {}): Workload<KeyValueInput> {
  is.options(keysShape)(options, 'keyValueWorkload()')
  const chooseKey = createKeyChooser(options)
  return {
    name: 'key-value',
    next(random, client, operationNumber) {
      const key = chooseKey(random)
      const value = `${client}.${operationNumber}`
      const roll = random.int(1, 10)
      if (roll <= 5) return { f: 'read', key }
      return roll <= 9 ? { f: 'append', key, value } : { f: 'write', key, value: [value] }
    },
    isRead,
  }
}

/** Additions of small numbers, and reads. */
export function counterWorkload(options: KeyOptions = {}): Workload<CounterInput> {
  is.options(keysShape)(options, 'counterWorkload()')
  const chooseKey = createKeyChooser({ keys: 1, ...options })
  return {
    name: 'counter',
    next(random) {
      const key = chooseKey(random)
      return random.chance(2, 3) ? { f: 'add', key, value: random.int(1, 9) } : { f: 'read', key }
    },
    isRead,
  }
}

/** An even mix of enqueues of unique values and dequeues. */
export function queueWorkload(options: KeyOptions = {}): Workload<QueueInput> {
  is.options(keysShape)(options, 'queueWorkload()')
  const chooseKey = createKeyChooser({ keys: 1, ...options })
  return {
    name: 'queue',
    next(random, client, operationNumber) {
      const key = chooseKey(random)
      return random.chance(1, 2)
        ? { f: 'enqueue', key, value: `${client}.${operationNumber}` }
        : { f: 'dequeue', key }
    },
    isRead: () => false,
  }
}

/** Each client alternates acquire and release. After a refused acquire, the release fails. */
export function lockWorkload(options: KeyOptions = {}): Workload<MutexInput> {
  is.options(keysShape)(options, 'lockWorkload()')
  const { keys = 1 } = options
  return {
    name: 'lock',
    // Cycle through the locks, so that each release matches the preceding acquire.
    next: (_random, owner, operationNumber) => ({
      f: operationNumber % 2 === 1 ? 'acquire' : 'release',
      key: `k${(Math.floor((operationNumber - 1) / 2) % keys) + 1}`,
      owner,
    }),
    isRead: () => false,
    isRefused: ({ f }, output) => f === 'release' && output === false,
  }
}

/**
 * Adds, removes and membership tests, with occasional reads of the whole set. The elements are the
 * numbers from 1 to `values`.
 */
export function setWorkload(
  options: KeyOptions & { readonly values?: number } = {},
): Workload<SetInput> {
  is.options({ ...keysShape, values: is.integer() })(options, 'setWorkload()')
  const { values = 8 } = options
  const chooseKey = createKeyChooser({ keys: 1, ...options })
  return {
    name: 'set',
    next(random) {
      const key = chooseKey(random)
      if (random.chance(1, 6)) return { f: 'read', key }
      return {
        f: random.pick(['add', 'add', 'remove', 'contains'] as const),
        key,
        value: random.int(1, values),
      }
    },
    isRead: ({ f }) => f === 'read' || f === 'contains',
  }
}

/**
 * Transactions of up to `length` (default 4) reads and appends, each value appended only once, as
 * in Jepsen's list-append.
 */
export function listAppendWorkload(
  options: KeyOptions & { readonly length?: number } = {},
): Workload<Transaction<ListAppend>> {
  is.options({ ...keysShape, length: is.size() })(options, 'listAppendWorkload()')
  const { length = 4 } = options
  const chooseKey = createKeyChooser({ keys: 3, ...options })
  return {
    name: 'list-append',
    next(random, client, operationNumber) {
      const value = Array.from({ length: random.int(1, length) }, (_, step): ListAppend => {
        const key = chooseKey(random)
        return random.chance(1, 2)
          ? ['r', key, null]
          : ['append', key, `${client}.${operationNumber}.${step}`]
      })
      return { f: 'txn', value }
    },
    isRead: ({ value }) => value.every(([f]) => f === 'r'),
  }
}

/**
 * Transfers of up to `most` (the maximum amount) between accounts, and reads of all balances.
 * @throws UsageError for fewer than two accounts.
 */
export function bankWorkload(accounts: readonly string[], most = 20): Workload<BankInput> {
  is.list(is.name(), { min: 2 })(accounts, 'accounts of bankWorkload(…)')
  is.integer()(most, 'most of bankWorkload(…)')
  return {
    name: 'bank',
    next(random) {
      if (random.chance(1, 3)) return { f: 'read' }
      const [from, to] = random.sample(accounts, 2) as [string, string]
      return { f: 'transfer', from, to, amount: random.int(1, most) }
    },
    isRead,
  }
}

function isRead({ f }: { readonly f: string }): boolean {
  return f === 'read'
}
