import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { throwSlot } from '../exercises/answer-errors.ts'
import type { Answer } from '../exercises/exercise.ts'
import type { AnswerRules } from '../exercises/judge.ts'
import { describeForbiddenImport, EXTERNAL_MODULE } from './answer-expression.ts'
import { isolateNodes, type Owner } from './isolate-nodes.ts'
import { type CompiledModule, linkModules } from './link-modules.ts'

type Exports = Record<string, unknown>

/** A student's compiled files. Each call returns them for one instance of the answer. */
export type AnswerModule = (
  countStep: () => void,
  throwSlot: { value: unknown },
  globals: object,
  crypto: object,
) => readonly CompiledModule[]

/** The modules that are loaded in a sandbox. */
export interface Libraries {
  /** The exports of src/engine.ts, which has no protocols. */
  readonly engine: Exports
  /** lightcone's entry points, by import specifier. */
  readonly entryPoints: Readonly<Record<string, Exports>>
}

/** The engine's implementation of client sessions, which is part of what a lab asks for. */
const withheldInLabs = ['applyOnce', 'newReplica']

/** Checkers and a hash function that students' saved answers import. */
const alwaysAllowed = ['raftProperties', 'monotonicity', 'replicationFactor', 'ketamaHash']

/**
 * Evaluates an answer and returns its exports, with a separate module instance for each node.
 * @param countStep called for each loop iteration and function call of the answer
 * @throws UsageError if the answer uses an import that `rules` forbid.
 */
export function loadAnswer(
  { engine, entryPoints }: Libraries,
  module: AnswerModule,
  rules: AnswerRules,
  countStep: () => void = () => {},
): Answer {
  const restricted = new Map<string, Exports>()
  const importLibrary = (specifier: string) => {
    if (!Object.hasOwn(entryPoints, specifier))
      throw new UsageError(describeForbiddenImport(specifier))
    if (specifier === EXTERNAL_MODULE) return entryPoints[specifier]!
    return getOrCreate(restricted, specifier, () =>
      restrictLibrary(entryPoints[specifier]!, engine, rules),
    )
  }
  const evaluate = (owner: Owner) => {
    const crypto = { randomUUID: () => drawUuid(owner) }
    return linkModules(module(countStep, throwSlot, { crypto }, crypto), importLibrary)
  }
  return isolateNodes(evaluate, rules)
}

/**
 * Returns a version 4 UUID (RFC 9562, §5.4) from the node's random stream.
 * @throws UsageError if no node runs the code yet.
 */
function drawUuid({ ctx }: Owner): string {
  if (ctx === null)
    throw new UsageError(
      'Expected crypto.randomUUID() in a handler, where its value comes from the seed, but it was called before the node started. Call it in boot instead.',
    )
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (digit) =>
    (digit === 'x' ? ctx.random.int(0, 15) : ctx.random.int(8, 11)).toString(16),
  )
}

/** Returns a copy of an entry point in which reading a forbidden export throws. */
function restrictLibrary(
  library: Exports,
  engine: Exports,
  { imports, isLab }: AnswerRules,
): Exports {
  const engineValues = new Set<unknown>(Object.values(engine))
  if (isLab) for (const name of withheldInLabs) engineValues.delete(engine[name])
  const allowedNames = new Set([...imports, ...alwaysAllowed])
  const copy: Exports = Object.defineProperty({}, '__esModule', { value: true })
  for (const [name, value] of Object.entries(library)) {
    const refuse = () => {
      throw new UsageError(
        `It imports '${name}', which an answer cannot use here. Use lightcone's engine and what the starter code imports, and write the protocol yourself.`,
      )
    }
    const isAllowed = engineValues.has(value) || allowedNames.has(name) || allowedNames.has('*')
    Object.defineProperty(copy, name, isAllowed ? { value, enumerable: true } : { get: refuse })
  }
  return Object.freeze(copy)
}
