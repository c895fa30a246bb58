import {
  casRegisterModel,
  checkLinearizability,
  counterModel,
  keyValueModel,
  type Model,
  mutexModel,
  type Operation,
  queueModel,
  Random,
  registerModel,
  setModel,
} from 'lightcone'
import { nanosecondsPer } from '../stopwatch.ts'

interface Load {
  readonly kind: 'register' | 'cas' | 'append' | 'counter' | 'queue' | 'set' | 'mutex'
  readonly operations: number
  readonly clients: number
  readonly keys: number
  /** Number of distinct values written; by default every value is unique. */
  readonly values?: number
  /** Percentage of operations that are indeterminate. */
  readonly indeterminate?: number
  readonly fails?: boolean
}

const models: Record<Load['kind'], () => unknown> = {
  register: () => registerModel(),
  cas: () => casRegisterModel(),
  append: () => keyValueModel(),
  counter: () => counterModel(),
  queue: () => queueModel(),
  set: () => setModel(),
  mutex: () => mutexModel(),
}

type ApplyOperation = (input: { f: string; value?: unknown }) => unknown

const objects: Record<Load['kind'], () => ApplyOperation> = {
  register: registerObject,
  cas: registerObject,
  append() {
    let list: readonly unknown[] = []
    return ({ f, value }) => {
      if (f === 'append') list = [...list, value]
      return f === 'append' ? true : list
    }
  },
  counter() {
    let sum = 0
    return ({ f, value }) => {
      if (f === 'add') sum += value as number
      return f === 'add' ? null : sum
    }
  },
  queue() {
    const queued: unknown[] = []
    return ({ f, value }) => (f === 'enqueue' ? queued.push(value) > 0 : (queued.shift() ?? null))
  },
  set() {
    const elements = new Set()
    return ({ f, value }) => {
      const isIn = elements.has(value)
      if (f === 'add') elements.add(value)
      if (f === 'remove') elements.delete(value)
      return f === 'add' ? !isIn : isIn
    }
  },
  mutex() {
    let held = false
    return ({ f }) => {
      const granted = f === 'release' || !held
      held = f !== 'release'
      return granted
    }
  },
}

function registerObject(): ApplyOperation {
  let current: unknown = null
  return ({ f, value }) => {
    if (f === 'read') return current
    const [from, to] = f === 'write' ? [current, value] : (value as [unknown, unknown])
    if (from !== current) return false
    current = to
    return true
  }
}

export function generateHistory(load: Load, seed: number): Operation[] {
  const random = new Random(`bench/linearizability/${JSON.stringify(load)}/${seed}`)
  const keyed = new Map<string, { apply: ApplyOperation; last: unknown; holder: number }>()
  const history: { -readonly [Name in keyof Operation]: Operation[Name] }[] = []
  const inFlight: (
    | { operation: (typeof history)[number]; key: string; hasTakenEffect: boolean }
    | undefined
  )[] = []
  let position = 0
  let written = 0
  const value = () => (load.values === undefined ? ++written : random.int(1, load.values))
  const randomInput = (
    client: number,
    key: string,
  ): { f: string; key: string; value?: unknown } => {
    const percentile = random.int(0, 99)
    const { last, holder } = keyed.get(key)!
    switch (load.kind) {
      case 'register':
        return percentile < 50 ? { f: 'read', key } : { f: 'write', key, value: value() }
      case 'cas':
        if (percentile < 50) return { f: 'read', key }
        return percentile < 75
          ? { f: 'write', key, value: value() }
          : { f: 'cas', key, value: [last, value()] }
      case 'append':
        return percentile < 50 ? { f: 'read', key } : { f: 'append', key, value: value() }
      case 'counter':
        return percentile < 50 ? { f: 'read', key } : { f: 'add', key, value: random.int(1, 3) }
      case 'queue':
        return percentile < 50 ? { f: 'dequeue', key } : { f: 'enqueue', key, value: value() }
      case 'set':
        return {
          f: percentile < 50 ? 'contains' : percentile < 75 ? 'add' : 'remove',
          key,
          value: value(),
        }
      case 'mutex':
        return { f: holder === client ? 'release' : 'acquire', key }
    }
  }
  while (history.length < load.operations || inFlight.some((busy) => busy !== undefined)) {
    const client = random.int(0, load.clients - 1)
    const busy = inFlight[client]
    if (busy === undefined) {
      if (history.length >= load.operations) continue
      const key = `k${random.int(0, load.keys - 1)}`
      if (!keyed.has(key)) keyed.set(key, { apply: objects[load.kind](), last: null, holder: -1 })
      const input = randomInput(client, key)
      const operation = {
        process: `c${client}`,
        input,
        outcome: 'ok' as const,
        invoked: position++,
        returned: null,
      }
      history.push(operation)
      inFlight[client] = { operation, key, hasTakenEffect: false }
    } else if (!busy.hasTakenEffect) {
      const object = keyed.get(busy.key)!
      const input = busy.operation.input as { f: string; value?: unknown }
      const output = object.apply(input)
      if (input.f === 'read' || input.f === 'dequeue') object.last = output
      if (input.f === 'acquire' && output === true) object.holder = client
      if (input.f === 'release') object.holder = -1
      busy.operation.output = output
      busy.hasTakenEffect = true
    } else {
      if (random.int(0, 99) < (load.indeterminate ?? 0) && load.kind !== 'mutex') {
        busy.operation.outcome = 'indeterminate'
        delete busy.operation.output
      } else busy.operation.returned = position++
      inFlight[client] = undefined
    }
  }
  return load.fails ? withStaleOutput(history) : history
}

/** Replaces an output near the end with one that was correct about a hundred reads earlier. */
function withStaleOutput(history: Operation[]): Operation[] {
  const reads = history.filter(({ input, outcome, output }) => {
    const { f } = input as { f: string }
    return outcome === 'ok' && (f === 'read' || (f === 'dequeue' && output !== null))
  })
  const late = reads.at(-20)!
  const early = [...reads]
    .reverse()
    .find((old, i) => i > 100 && JSON.stringify(old.output) !== JSON.stringify(late.output))!
  return history.map((operation) =>
    operation === late ? { ...operation, output: early.output } : operation,
  )
}

const linearizable: Load[] = [
  ...[undefined, 50, 5].flatMap((values) =>
    [5, 10, 20].flatMap((clients) =>
      [1, 10, 100].map(
        (keys): Load => ({
          kind: 'register',
          operations: 10_000,
          clients,
          keys,
          ...(values && { values }),
        }),
      ),
    ),
  ),
  ...[5, 10, 20].flatMap((clients) =>
    [1, 100].map((keys): Load => ({ kind: 'cas', operations: 10_000, clients, keys, values: 5 })),
  ),
  ...[1, 10].flatMap((keys) =>
    (['append', 'counter', 'queue', 'set', 'mutex'] as const).map(
      (kind): Load => ({
        kind,
        operations: 10_000,
        clients: 10,
        keys,
        ...(kind === 'set' && { values: 20 }),
      }),
    ),
  ),
  { kind: 'register', operations: 10_000, clients: 10, keys: 10, values: 5, indeterminate: 2 },
  { kind: 'cas', operations: 10_000, clients: 10, keys: 10, values: 5, indeterminate: 2 },
]

const failing: Load[] = [
  { kind: 'register', operations: 1_000, clients: 15, keys: 1, fails: true },
  { kind: 'register', operations: 1_000, clients: 15, keys: 1, values: 50, fails: true },
  { kind: 'register', operations: 10_000, clients: 15, keys: 1, fails: true },
  { kind: 'register', operations: 10_000, clients: 15, keys: 1, values: 50, fails: true },
  { kind: 'cas', operations: 1_000, clients: 15, keys: 1, values: 50, fails: true },
  { kind: 'cas', operations: 10_000, clients: 15, keys: 1, values: 50, fails: true },
  { kind: 'append', operations: 1_000, clients: 15, keys: 1, fails: true },
  { kind: 'counter', operations: 1_000, clients: 15, keys: 1, fails: true },
  { kind: 'queue', operations: 1_000, clients: 15, keys: 1, fails: true },
  {
    kind: 'register',
    operations: 1_000,
    clients: 15,
    keys: 1,
    values: 50,
    indeterminate: 1,
    fails: true,
  },
]

function describeLoad({
  kind,
  operations,
  clients,
  keys,
  values,
  indeterminate,
  fails,
}: Load): string {
  const parts = [kind, `${operations} operations`, `${clients} clients`, `${keys} keys`]
  if (kind !== 'counter' && kind !== 'mutex')
    parts.push(values === undefined ? 'unique values' : `${values} values`)
  if (indeterminate !== undefined) parts.push(`${indeterminate}% indeterminate`)
  if (fails) parts.push('fails')
  return parts.join(', ')
}

/**
 * Nanoseconds per operation to check histories of a real sequential object, which are linearizable
 * by construction. In a failing load, one late output is replaced by an older one. Uses 9 seeds per
 * load.
 * @param words filter words for the load names, joined by `+`
 */
export function checkHistories(words: string): number {
  const loads = [...linearizable, ...failing].filter((load) =>
    words
      .split('+')
      .every((word) => ` ${describeLoad(load)},`.includes(` ${word.replaceAll('_', ' ')}`)),
  )
  const work = loads.flatMap((load) => {
    const model = models[load.kind]() as Model<unknown, unknown, unknown>
    return Array.from({ length: 9 }, (_, seed) => ({ model, history: generateHistory(load, seed) }))
  })
  return nanosecondsPer(() => {
    let operations = 0
    for (const { history, model } of work) {
      checkLinearizability(history, model, { budget: 20_000_000 })
      operations += history.length
    }
    return operations
  })
}
