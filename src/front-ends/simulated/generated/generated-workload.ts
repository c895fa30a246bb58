// The workload of an inline test whose option `operations` is a fast-check arbitrary. A plan stores
// each operation as it is if it is JSON, and otherwise as a reference: the seed and the path of
// shrinks that generate it. Each run generates those again, so it gets objects of its own.
//
// `fc.commands` shrinks by what the latest run executed, which a path could not repeat. Its commands
// are therefore shrunk one by one. Any may be removed, since each checks its own precondition.
// In a path, a negative step is a shrink of commands further inside (see `nested-commands.ts`).

import {
  attachShrinks,
  findShrinks,
  isOperationReference,
  type OperationReference,
  type Operations,
  type Shrink,
} from '../../../failures/plans/generated-operations.ts'
import { isCommand } from '../../../real-code/inline/generated/commands.ts'
import {
  CommandRuns,
  computeDigest,
  describeOperation,
  hasDigest,
  isTree,
  observeOperation,
} from '../../../real-code/inline/generated/operation-text.ts'
import { clone } from '../../../simulator/data/clone.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import {
  type Arbitrary,
  drawSample,
  drawWorkload,
  type Sample,
} from '../../testing/fast-check/sampling.ts'
import { listCommandShrinks, listRemovals } from './nested-commands.ts'

/** A generated list, and how to generate it again. */
interface Derived extends Sample<unknown>, Pick<OperationReference, 'seed' | 'path'> {
  readonly items: readonly unknown[]
}

/** The command at `index` of the original list. Once it is shrunk, `source` has no other. */
interface Command {
  readonly source: Derived
  readonly index: number
}

/** A command with the form in which a plan stores it, which all lists that contain it share. */
interface StoredCommand extends Command {
  readonly operation: unknown
}

export class GeneratedWorkload {
  readonly arbitrary: Arbitrary<unknown>
  /** Is given the values of each run, before it starts. */
  private onRestore: ((values: readonly unknown[]) => void) | undefined

  constructor(arbitrary: Arbitrary<unknown>) {
    this.arbitrary = arbitrary
  }

  /** Returns the operations of a seed, as its plan stores them. */
  draw(runSeed: string, client: string): Operations {
    return drawWorkload(this.arbitrary, runSeed, client, (seed) => {
      const source = this.generate(seed)
      return hasCommands(source)
        ? this.storeCommands(source.items.map((_, index) => storeCommand({ source, index })))
        : this.storeList(source)
    })
  }

  /** Returns the values for one run. */
  restore(operations: Operations): unknown[] {
    const lists = new Map<string, Derived | undefined>()
    // One copy of all, because operations may share objects.
    const values = clone([...operations]).map((operation) => {
      if (!isOperationReference(operation)) return operation
      const { seed, path, index } = operation
      const root = getOrCreate(lists, seed, () => this.generate(seed))!
      const source = hasCommands(root)
        ? followPath(root, path, (it, step) =>
            findStep(this.shrinkCommand({ source: it, index }), step),
          )
        : getOrCreate(lists, `${seed} ${path}`, () =>
            followPath(root, path, (it, step) => this.takeStep(it, step)),
          )
      return source && (hasCommands(root) ? getCommand({ source, index }) : source.items[index])
    })
    this.onRestore?.(values)
    return values
  }

  /**
   * Returns the operations with the texts that they have after a run, as fast-check prints them.
   * @param run Executes the operations, unless none is a reference.
   */
  describeAfterRun(operations: Operations, run: () => void): Operations {
    if (!operations.some(isOperationReference)) return operations
    let describers: (() => string)[] = []
    this.onRestore = (values) => {
      const runs = new CommandRuns()
      describers = values.map((value) => observeOperation(value, runs))
    }
    try {
      run()
    } finally {
      this.onRestore = undefined
    }
    const described = operations.map((it, index) =>
      isOperationReference(it) ? { ...it, generatedAs: describers[index]!() } : it,
    )
    const listShrinks = findShrinks(operations)
    return listShrinks ? attachShrinks(described, listShrinks) : described
  }

  /** Returns the first stored operation that the arbitrary no longer generates. */
  findChanged(operations: Operations): OperationReference | undefined {
    const references = operations.filter(isOperationReference)
    const values = this.restore(references)
    return references.find((it, index) => !hasDigest(values[index], it.digest))
  }

  private generate(seed: string): Derived {
    return toDerived(drawSample(this.arbitrary, seed), seed, [])
  }

  private *shrink({ value, context, seed, path }: Derived): Generator<Derived> {
    let index = 0
    for (const sample of this.arbitrary.shrink(value, context))
      yield toDerived(sample, seed, [...path, index++])
  }

  private *shrinkNestedCommands(source: Derived): Generator<() => Derived | undefined> {
    const { seed, path } = source
    let count = 0
    for (const getSample of listCommandShrinks(this.arbitrary, source)) {
      const step = -++count
      yield () => {
        const sample = getSample()
        return sample && toDerived(sample, seed, [...path, step])
      }
    }
  }

  private takeStep(source: Derived, step: number): Derived | undefined {
    if (step >= 0) return findStep(this.shrink(source), step)
    let count = 0
    for (const getSmaller of this.shrinkNestedCommands(source))
      if (-++count === step) return getSmaller()
    return undefined
  }

  private *shrinkCommand(command: Command): Generator<Derived> {
    const { source } = command
    for (const item of source.items.filter(isCommand)) item.hasRan = item === getCommand(command)
    for (const smaller of this.shrink(source)) if (smaller.items.length === 1) yield smaller
  }

  private storeList(source: Derived): Operations {
    const operations = source.items.map((item, index) => storeOperation(item, source, index))
    return attachShrinks(operations, () => this.listSmallerLists(source))
  }

  private *listSmallerLists(source: Derived): Generator<Shrink> {
    const toShrink = (smaller: Derived) => ({
      length: smaller.items.length,
      create: () => this.storeList(smaller),
    })
    for (const getSmaller of this.shrinkNestedCommands(source)) {
      const smaller = getSmaller()
      if (smaller !== undefined) yield toShrink(smaller)
    }
    for (const smaller of this.shrink(source)) yield toShrink(smaller)
  }

  private storeCommands(commands: readonly StoredCommand[]): Operations {
    const operations = commands.map(({ operation }) => operation)
    return attachShrinks(operations, () => this.listSmallerCommands(commands))
  }

  private *listSmallerCommands(commands: readonly StoredCommand[]): Generator<Shrink> {
    for (const rest of listRemovals(commands))
      yield { length: rest.length, create: () => this.storeCommands(rest) }
    for (const [position, { source: current, index }] of commands.entries())
      for (const source of this.shrinkCommand({ source: current, index }))
        yield {
          length: commands.length,
          create: () =>
            this.storeCommands(commands.with(position, storeCommand({ source, index }))),
        }
  }
}

function toDerived({ value, context }: Sample<unknown>, seed: string, path: number[]): Derived {
  if (!isObject(value) || !(Symbol.iterator in value))
    throw new UsageError(
      `Expected the option operations to generate lists, got ${shortJson(value)}. Wrap the arbitrary in fc.array(…), or in fc.tuple(…) for one value.`,
    )
  return { value, context, seed, path, items: [...(value as Iterable<unknown>)] }
}

function followPath(
  start: Derived,
  path: readonly number[],
  takeStep: (source: Derived, step: number) => Derived | undefined,
): Derived | undefined {
  return path.reduce<Derived | undefined>((source, step) => source && takeStep(source, step), start)
}

function findStep(shrinks: Iterable<Derived>, step: number): Derived | undefined {
  for (const smaller of shrinks) if (smaller.path.at(-1)! >= step) return smaller
  return undefined
}

function hasCommands({ items }: Derived): boolean {
  return items.length > 0 && items.every(isCommand)
}

function getCommand({ source: { items, path }, index }: Command): unknown {
  return items[path.length === 0 ? index : 0]
}

function storeCommand(command: Command): StoredCommand {
  return {
    ...command,
    operation: storeOperation(getCommand(command), command.source, command.index),
  }
}

function storeOperation(item: unknown, { seed, path }: Derived, index: number): unknown {
  if (isTree(item) && survivesJson(item)) return item
  const generatedAs = describeOperation(item)
  return {
    generatedAs,
    digest: computeDigest(item),
    seed,
    path,
    index,
  } satisfies OperationReference
}

function survivesJson(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0)
  if (!isObject(value)) return value === null || /^(string|boolean)$/.test(typeof value)
  if (Array.isArray(value)) return [...value].every(survivesJson)
  const isJsonField = (key: string | symbol) =>
    typeof key === 'string' && key !== '__proto__' && survivesJson(Reflect.get(value, key))
  return classify(value) === 'record' && Reflect.ownKeys(value).every(isJsonField)
}
