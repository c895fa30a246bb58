import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import type { CreateFakeCaller } from '../../shared/fakes/boundary.ts'
import { createReplacementError, foreignCodeAdvice } from '../../shared/fakes/errors.ts'
import { type ProgramHooks, setProgramHooks } from '../../shared/program-hooks.ts'
import type { FakeNodes } from '../fakes/fake-nodes.ts'
import { findCurrentNode } from '../node/incarnation.ts'
import { ProgramCaller } from '../programs/program-caller.ts'
import { drainMicrotasks } from '../run/microtasks.ts'
import { getCurrentOwner, runOutsideNodes } from '../run/ownership.ts'

interface SharedPrograms {
  /** Handles the calls of `program()`, until the returned function is called. */
  intercept(): () => void
  /** Loading the compiler queues real callbacks, so this must be called between runs. */
  compile(): void
}

/**
 * Lets a test body call `program()`, which reads files and returns a new definition. The nth call
 * of each run gets the result of the first run's nth call, if their arguments are equal.
 * Only its fakes are those of its own run.
 * @param getParameters Those of the current run, which a function among the arguments may read.
 */
export function shareProgramsBetweenRuns(
  getParameters: () => object,
  getFakes: () => FakeNodes,
): SharedPrograms {
  const specs = new Map<string, NodeSpec>()
  /** By the environment of a run: an entry for each of its calls. */
  const calls = new WeakMap<object, CreateFakeCaller[]>()
  const compilations: (() => void)[] = []
  // A program's `import()` may still load the compiler during a run. That opens standard input,
  // which queues a real callback if it is a file such as /dev/null.
  Reflect.get(process, 'stdin')
  drainMicrotasks()
  const define: ProgramHooks['define'] = (file, options, create) => {
    const run = findCurrentNode()?.run
    if (run === undefined) return null
    const fakes = getFakes()
    const clients = listClients(options?.modules, fakes)
    for (const specifier of clients.keys()) fakes.usage.noteModule(specifier, false)
    const callsOfRun = getOrCreate(calls, run.environment, () => [])
    const index = callsOfRun.length
    callsOfRun.push((boundary) => new ProgramCaller(run, boundary, fakes, clients))
    const createCaller: CreateFakeCaller = (boundary) =>
      calls.get(boundary.host.environment)![index]!(boundary)
    const key = JSON.stringify([index, file, options], (_, value) => {
      if (fakes.isClient(value)) return 'a fake'
      return typeof value === 'function' || typeof value === 'bigint'
        ? [String(value), getParameters()]
        : value
    })
    const schedule = (compile: () => void) => compilations.push(compile)
    return getOrCreate(specs, key, () =>
      runOutsideNodes(() => create(schedule, clients.size > 0 ? createCaller : undefined)),
    )
  }
  return {
    intercept() {
      setProgramHooks({ define, refuseInlineCaller })
      return () => setProgramHooks(null)
    },
    compile() {
      for (const compile of compilations.splice(0)) compile()
      drainMicrotasks()
    },
  }
}

/** Returns the fakes in the option `modules`, by specifier without `node:`. */
function listClients(modules: unknown, fakes: FakeNodes): Map<string, object> {
  const clients = new Map<string, object>()
  for (const [specifier, replacement] of Object.entries(modules ?? {}))
    if (fakes.isClient(replacement))
      clients.set(specifier.replace(/^node:/, ''), replacement as object)
    else if (typeof replacement !== 'string') throw createReplacementError(specifier, replacement)
  return clients
}

function refuseInlineCaller(): void {
  if (getCurrentOwner() === null) return
  throw findCurrentNode()!.refuse(
    "ran a program's code that needs its process's promises, clock or I/O",
    foreignCodeAdvice,
  )
}
