// The declared workload of a `simulated()` test. It is part of the plan (the inputs of a run), so
// it is shrunk and saved.

import { isOperationReference } from '../../../failures/plans/generated-operations.ts'
import { shorten } from '../../../simulator/data/format.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { isCommandList } from '../generated/commands.ts'
import { describeOperation, isTree } from '../generated/operation-text.ts'
import type { Incarnation } from '../node/incarnation.ts'
import type { OperationItem } from '../report/code-describer.ts'
import type { NodeDescriber } from '../report/node-describer.ts'
import { getCurrentOwner, runWithOwner } from '../run/ownership.ts'
import type { Sim } from '../sim-interface.ts'
import { observedItems } from '../values.ts'

const operationLength = 200
/** Lists that are nested more deeply hold data, not steps. */
const nestingMax = 3

/** A saved failure must replay the same operations. */
function isJson(value: unknown, ancestors: readonly unknown[] = []): boolean {
  if (typeof value !== 'object')
    return /^(string|boolean|undefined)$/.test(typeof value) || Number.isFinite(value)
  const isPlain = value === null || Array.isArray(value) || classify(value) === 'record'
  if (!isPlain || ancestors.includes(value)) return false
  return Object.values(value ?? {}).every((part) => isJson(part, [...ancestors, value]))
}

export function checkOperations(operations: unknown): readonly unknown[] {
  return is.list(
    is.satisfying(
      'a JSON value (for other values, pass a fast-check arbitrary instead of a function)',
      (operation) => isJson(operation),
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
  // No node is running, so the reads that find nested lists are not reported.
  if (test.describer !== undefined)
    runWithOwner(null, () => {
      for (const [index, operation] of operations.entries())
        if (describe)
          watchItem(operations, index, test, (reader) => reader.noteNextStep(describe(operation)))
        else {
          const text = describeStored(test.instance.ctx.operations[index])
          watchOperation({ text, list: operations, parent: null }, index, test)
        }
    })
  const get = () => {
    if (isDeclared) return operations
    throw test.run.refuse(
      new UsageError('sim.operations needs the option operations: (random) => […] of simulated().'),
    )
  }
  return Object.defineProperty(sim, 'operations', { get, enumerable: isDeclared }) as Sim
}

function watchOperation(item: OperationItem, index: number, test: Incarnation, depth = 0): void {
  const hasSteps = depth < nestingMax && isTree(item.list[index])
  for (const list of hasSteps ? listNestedLists(item.list, index) : [])
    for (const [position, step] of list.entries()) {
      const text = shorten(describeOperation(step), operationLength)
      watchOperation({ text, list, parent: item }, position, test, depth + 1)
    }
  watchItem(item.list, index, test, (reader) => reader.noteOperation(item))
}

/** Finds the steps in `[settings, steps]`, or in each `{ client, steps }`. */
function listNestedLists(list: readonly unknown[], index: number): unknown[][] {
  const value = list[index]
  // If its neighbours are lists too, a list such as `['put', 1]` is one operation.
  if (Array.isArray(value) && list.some((other) => !Array.isArray(other))) return [value]
  const isRecord = isObject(value) && classify(value) === 'record'
  return (isRecord ? Object.values(value) : [value])
    .map((part) => (isCommandList(part) ? Object(part).commands : part))
    .filter((part) => Array.isArray(part) && part.every(isObject))
}

/** Reports the first time that a node reads an item of a list. */
function watchItem(
  list: readonly unknown[],
  index: number,
  test: Incarnation,
  report: (reader: NodeDescriber) => void,
): void {
  const item = list[index]
  const set = (value: unknown) => Reflect.defineProperty(list, index, { value, writable: true })
  const get = () => {
    const reader = (getCurrentOwner() as Incarnation | null)?.describer
    if (reader !== undefined) {
      set(item)
      report(reader)
    }
    return item
  }
  observedItems.set(get, item)
  Reflect.defineProperty(list, index, { get, set })
  // `fc.constant` gives the same list to later runs.
  test.run.cleanups.push(() => {
    if (Object.getOwnPropertyDescriptor(list, index)?.get === get) set(item)
  })
}

function describeStored(operation: unknown): string {
  return isOperationReference(operation)
    ? operation.generatedAs
    : abbreviate(operation, operationLength)
}
