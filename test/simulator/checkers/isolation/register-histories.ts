import alea from 'seedrandom'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import type { ReadWrite } from '../../../../src/simulator/checkers/isolation/transaction.ts'

/** Size limits of a generated history. */
export interface Size {
  readonly transactions: number
  readonly keys: number
  readonly operations: number
  readonly processes: number
  /** The fraction of reads that return an arbitrary value. */
  readonly lies: number
  /** Whether the transactions ran in the order of their invocations. */
  readonly isTimely?: boolean
}

/**
 * Generates a register history whose transactions ran serially in some order, except that some
 * reads return an arbitrary written value or null. Each transaction is internally consistent.
 */
export function generateRegisterHistory(seed: number, size: Size): Operation[] {
  const random = alea(`registers ${seed}`)
  const upTo = (limit: number) => Math.floor(random() * limit)
  const written: number[][] = Array.from({ length: size.keys }, () => [])
  let next = 1
  const plans = Array.from({ length: 2 + upTo(size.transactions - 1) }, () => {
    const writes = new Set<number>()
    const plan = Array.from({ length: 1 + upTo(size.operations) }, () => {
      const key = upTo(size.keys)
      if (random() < 0.5 || writes.has(key)) return { key, value: null }
      writes.add(key)
      written[key]!.push(next)
      return { key, value: next++ }
    })
    return plan
  })

  // The state that each transaction sees, in a serial order unrelated to real time.
  const found = new Map<number, ReadonlyMap<number, number>>()
  const latest = new Map<number, number>()
  const remaining = [...plans.keys()]
  while (remaining.length > 0) {
    const [plan] = remaining.splice(
      size.isTimely ? remaining.length - 1 : upTo(remaining.length),
      1,
    )
    found.set(plan!, new Map(latest))
    for (const { key, value } of plans[plan!]!) if (value !== null) latest.set(key, value)
  }

  const history: { -readonly [Field in keyof Operation]: Operation[Field] }[] = []
  const inFlight = new Map<string, (typeof history)[number]>()
  let position = 0
  for (let left = plans.length; left > 0 || inFlight.size > 0;) {
    const process = `p${upTo(size.processes)}`
    const operation = inFlight.get(process)
    if (operation !== undefined) {
      operation.returned = position++
      inFlight.delete(process)
    } else if (left > 0) {
      const plan = plans[--left]!
      const state = new Map<number, number | null>()
      const own = plan.flatMap(({ value }) => value ?? [])
      const output = plan.map(({ key, value }): ReadWrite => {
        if (value !== null) state.set(key, value)
        else if (!state.has(key)) {
          const others = written[key]!.filter((each) => !own.includes(each))
          const any = random() < 0.2 ? null : (others[upTo(others.length)] ?? null)
          state.set(key, random() < size.lies ? any : (found.get(left)!.get(key) ?? null))
        }
        return [value === null ? 'r' : 'w', `k${key}`, state.get(key)!]
      })
      const input = {
        f: 'txn',
        value: output.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
      }
      const invocation = { process, input, output, invoked: position++, returned: null }
      history.push({ ...invocation, outcome: 'ok' })
      inFlight.set(process, history.at(-1)!)
    }
  }
  return history.map((operation, i) => {
    if ((seed + i) % 11 > 0) return operation
    // Make this one indeterminate.
    const { output: _output, ...rest } = operation
    return {
      ...rest,
      process: `${operation.process}-${i}`,
      outcome: 'indeterminate',
      returned: null,
    }
  })
}
