// The declared workload of a `simulated()` test. It is part of the plan (the inputs of a run), so
// it is shrunk and saved.

import { isOperationReference } from '../../explore/shrink/generated-operations.ts'
import { classify } from '../../simulator/data/kind.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import * as is from '../../simulator/options/checks.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import type { Sim } from '../sim-interface.ts'
import { findCurrentNode, type Incarnation } from './incarnation.ts'

const operationLength = 200

/** A saved failure must replay the same operations. */
function isJson(value: unknown): boolean {
  if (typeof value !== 'object')
    return /^(string|boolean|undefined)$/.test(typeof value) || Number.isFinite(value)
  const isPlain = value === null || Array.isArray(value) || classify(value) === 'record'
  return isPlain && Object.values(value ?? {}).every(isJson)
}

export function checkOperations(operations: unknown): readonly unknown[] {
  return is.list(
    is.satisfying(
      'a JSON value (for other values, pass a fast-check arbitrary instead of a function)',
      isJson,
    ),
  )(operations, 'the result of the option operations')
}

/** @param values This run's own copy of the plan's operations; `null` without the option. */
export function addOperations(
  sim: Omit<Sim, 'operations'>,
  test: Incarnation,
  values: unknown[] | null,
  describe?: (operation: unknown) => string,
): Sim {
  const isDeclared = values !== null
  const operations = values ?? []
  if (test.describer !== undefined)
    for (const [index, operation] of operations.entries())
      Object.defineProperty(operations, index, {
        get() {
          findCurrentNode()?.describer?.addEffect(
            describe
              ? `next step: ${describe(operation)}`
              : `takes the operation ${describeStored(test.instance.ctx.operations[index])}`,
          )
          Object.defineProperty(operations, index, { value: operation, writable: true })
          return operation
        },
        set: (value) => Object.defineProperty(operations, index, { value, writable: true }),
      })
  const get = () => {
    if (isDeclared) return operations
    throw test.run.refuse(
      new UsageError('sim.operations needs the option operations: (random) => […] of simulated().'),
    )
  }
  return Object.defineProperty(sim, 'operations', { get, enumerable: isDeclared }) as Sim
}

function describeStored(operation: unknown): string {
  return isOperationReference(operation)
    ? operation.generatedAs
    : abbreviate(operation, operationLength)
}
