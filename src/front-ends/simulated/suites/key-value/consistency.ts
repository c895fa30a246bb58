// The checks of the three levels of consistency. Each takes the requests of one key, in the order
// of their invocations.

import type { Operation } from '../../../../simulator/checkers/history.ts'
import { checkLinearizability } from '../../../../simulator/checkers/linearizability/check.ts'
import {
  type CasRegisterInput,
  casRegister,
} from '../../../../simulator/checkers/models/cas-register.ts'
import { emitDiagnostic } from '../../../../simulator/kernel/diagnostics.ts'
import { ms } from '../../../../simulator/kernel/time.ts'
import type { Consistency } from './adapter.ts'
import { isAcknowledged, precedes, type Request } from './request.ts'

/** A violated property, with the few requests that show it. */
export interface Finding {
  readonly property: string
  readonly summary: string
  readonly requests: readonly Request[]
  readonly advice?: string
}

const model = casRegister()

/** A store that orders writes by `Date.now()` cannot order those that are closer. */
const timestampResolution = ms(1)

/** Checks what must hold at any time. */
export function checkSafety(level: Consistency, requests: readonly Request[]): Finding | null {
  const invalid = findUnwrittenValue(requests)
  if (invalid !== null || level === 'eventual') return invalid
  return level === 'linearizable' ? findNonLinearizable(requests) : findMissingKey(requests)
}

function findUnwrittenValue(requests: readonly Request[]): Finding | null {
  const written = new Set(requests.map(({ value }) => value))
  const read = requests.find(({ result }) => typeof result === 'string' && !written.has(result))
  if (read === undefined) return null
  const summary = `A read returns a value that nobody wrote to "${read.key}"`
  return { property: 'validity', summary, requests: [read] }
}

function findMissingKey(requests: readonly Request[]): Finding | null {
  for (const read of requests.filter(({ result }) => result === null)) {
    const write = requests.find((other) => isAcknowledged(other) && precedes(other, read))
    if (write === undefined) continue
    const summary = `The key "${read.key}" is missing after its write was acknowledged`
    return { property: 'read-after-write', summary, requests: [write, read] }
  }
  return null
}

function findNonLinearizable(requests: readonly Request[]): Finding | null {
  const checked = checkLinearizability(requests.map(toOperation), model)
  if (checked.verdict === 'unknown')
    emitDiagnostic({
      code: 'not-checked',
      subject: 'linearizability',
      message: 'a key had too many writes with an open outcome to check its linearizability.',
    })
  if (checked.verdict !== 'not-linearizable') return null
  const minimal = checked.violation?.minimal.map(({ process }) => requests[Number(process)]!)
  return {
    property: 'linearizability',
    summary: `No single copy of "${requests[0]!.key}" could give these results`,
    requests: minimal ?? requests,
  }
}

function toOperation(request: Request, index: number): Operation<CasRegisterInput> {
  const { kind, from, value, invoked, returned, result } = request
  const inputs = {
    get: { f: 'read' },
    put: { f: 'write', value },
    delete: { f: 'write', value: null },
    cas: { f: 'cas', value: [from, value] },
  } as const
  return {
    process: String(index),
    input: inputs[kind],
    invoked: invoked.position,
    returned: returned?.position ?? null,
    ...(returned ? { outcome: 'ok', output: result } : { outcome: 'indeterminate' }),
  }
}

/**
 * Checks what the weaker levels promise once the faults have ended.
 * @param reads The latest read of each server that answers; at least one.
 */
export function checkConvergence(
  requests: readonly Request[],
  reads: readonly Request[],
): Finding | null {
  const { key, result } = reads[0]!
  const writes = requests.filter(isAcknowledged)
  if (reads.some((read) => read.result !== result))
    return {
      property: 'replicas converge',
      summary: `The servers disagree on "${key}"`,
      requests: [...writes.slice(-1), ...reads],
    }
  const lost = result === null ? writes.slice(-1) : findLostOverwrite(requests, result)
  if (lost.length === 0) return null
  return {
    property: 'no acknowledged update is lost',
    summary: `An acknowledged write of "${key}" is lost`,
    requests: [...lost, ...reads],
  }
}

/**
 * Either of two writes may win, unless the server of one had already returned the other's value.
 * Returns such a read of the final value and the write after it, or nothing.
 */
function findLostOverwrite(requests: readonly Request[], finalValue: unknown): Request[] {
  for (const write of requests.filter(isAcknowledged)) {
    const read = requests.findLast(
      ({ server, result, returned }) =>
        server === write.server &&
        result === finalValue &&
        returned!.at + timestampResolution < write.invoked.at,
    )
    if (read !== undefined) return [read, write]
  }
  return []
}
