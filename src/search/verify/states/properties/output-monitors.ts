/**
 * Model checking of properties over outputs (the records that nodes emit with `ctx.output`). Their
 * memories (the data that each keeps between outputs) are part of the global state, next to the
 * client history, and each output of a step updates them. A run may end anywhere, so a final check
 * runs in every state in which the memories or the history are new.
 */

import type { Operation } from '../../../../simulator/checkers/history.ts'
import { clone } from '../../../../simulator/data/clone.ts'
import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import { createNotExercised, emitDiagnostic } from '../../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { AnyRecord, Output } from '../../../../simulator/node/effects.ts'
import type { Ending, Property, Rule } from '../../../../simulator/properties/property.ts'
import { describeLayout } from '../../audit/layouts.ts'
import type { StepViolation } from '../nodes/local-state.ts'
import type { HistoryStep } from '../nodes/recording-context.ts'
import { callPredicate } from '../user-callback.ts'

/** The state of all properties over outputs. */
export interface MonitorState {
  /** By property. */
  readonly memories: readonly unknown[]
  /** The violations caused by the latest step that had outputs or operations. */
  readonly violations: readonly StepViolation[]
  /** The client operations in their exact order; empty unless some property has a final check. */
  readonly history: readonly (readonly [node: NodeId, index: number, operation: Operation])[]
}

type OutputRule = Extract<Rule, { type: 'outputs' }>

export class OutputMonitors {
  /** Whether some property reads the client history. */
  readonly readsHistory: boolean
  private readonly properties: readonly { readonly name: string; readonly rule: OutputRule }[]

  constructor(properties: readonly Property[]) {
    this.properties = properties.flatMap(({ name, rule }) =>
      rule?.type === 'outputs' ? [{ name, rule }] : [],
    )
    this.readsHistory = this.properties.some(({ rule }) => rule.atEnd !== undefined)
  }

  createInitial(): MonitorState {
    const memories = this.properties.map(({ rule }) => rule.memory())
    return { memories, violations: [], history: [] }
  }

  /** Returns the state after one step of a node. */
  advance(before: MonitorState, node: NodeId, steps: readonly HistoryStep[]): MonitorState {
    const memories = clone(before.memories)
    const violations: StepViolation[] = []
    let { history } = before
    for (const step of steps) {
      if (step.type !== 'output') {
        if (this.readsHistory) history = recordOperation(history, node, step)
        continue
      }
      for (const [index, { name, rule }] of this.properties.entries()) {
        const known = { node, part: step.part, value: clone(step.value) as AnyRecord }
        const output = refuseReads<Output>(known, ['at', 'incarnation'], name)
        const message = callPredicate(name, () => rule.onOutput?.(memories[index], output) ?? null)
        if (message !== null) violations.push({ property: name, message })
      }
    }
    return { memories, violations, history }
  }

  /** Returns a state's violations, including those of the final checks. */
  check({ memories, violations, history }: MonitorState): StepViolation[] {
    const atEnd = this.properties.flatMap(({ name, rule }, index) => {
      if (rule.atEnd === undefined) return []
      const known = { history: clone(history.map(([, , operation]) => operation)) }
      for (const operation of known.history) warnOfTimeReads(operation, name)
      const ending = refuseReads<Ending>(known, ['at', 'isCutShort', 'notes', 'measures'], name)
      const message = callPredicate(name, () => rule.atEnd!(clone(memories[index]), ending))
      return message === null
        ? []
        : [{ property: name, message: message || `${name} does not hold` }]
    })
    return [...violations, ...atEnd]
  }

  /**
   * Returns a state's interning key. It includes key order and aliasing, because nothing checks
   * that these properties ignore them.
   */
  toKey(state: MonitorState): string {
    for (const [index, { name }] of this.properties.entries())
      stateFingerprint(state.memories[index], () => `what the property '${name}' remembers`)
    return `${stateFingerprint(state, () => 'an operation')} ${describeLayout(state)}`
  }
}

/** Returns the history after an invocation or a return, numbered and named as in a run. */
function recordOperation(
  history: MonitorState['history'],
  node: NodeId,
  step: Exclude<HistoryStep, { type: 'output' }>,
): MonitorState['history'] {
  const position = history.length + history.filter(([, , { returned }]) => returned !== null).length
  if (step.type === 'return') {
    const { outcome, output } = step
    const result = { outcome, returned: position, ...(output !== undefined && { output }) }
    return history.map((entry) =>
      entry[0] === node && entry[1] === step.operation
        ? [node, step.operation, { ...entry[2], ...result }]
        : entry,
    )
  }
  const abandoned = history.filter(([id, , { returned }]) => id === node && returned === null)
  const operation: Operation = {
    process: abandoned.length === 0 ? node : `${node}#${abandoned.length}`,
    input: step.input,
    outcome: 'indeterminate',
    invoked: position,
    returned: null,
  }
  return [...history, [node, step.operation, operation]]
}

/** Completes a record with fields that the model checker does not track, and that throw if read. */
function refuseReads<Whole extends object>(
  known: Partial<Whole>,
  fields: readonly (keyof Whole & string)[],
  property: string,
): Whole {
  for (const field of fields)
    Object.defineProperty(known, field, {
      enumerable: true,
      get() {
        throw new UsageError(
          `Expected '${property}' not to read '${field}' when it is verified, because the model checker does not track it; put what the property needs into the output's value, or check it with run.`,
        )
      },
    })
  return known as Whole
}

/** The operations of a search have no times, so a comparison with one is always false. */
function warnOfTimeReads(operation: object, property: string): void {
  const get = () =>
    emitDiagnostic(
      createNotExercised(
        `${property}/times`,
        `the times in '${property}' (verify has none; compare invoked and returned)`,
      ),
    )
  Object.defineProperties(operation, { invokedAt: { get }, returnedAt: { get } })
}
