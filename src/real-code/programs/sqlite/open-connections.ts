// Closes the real connections that programs leave open. A run has no last moment, because its
// caller may step it further or abandon it, so its connections stay until later runs displace it.

import { type EmulatedProcess, perProcess } from '../emulated-process.ts'

interface Discardable {
  discard(): void
}

const OPEN_RUNS_MAX = 8

/** The latest process of each node, by run. The most recently used run is last. */
const runs = new Map<object, Map<string, EmulatedProcess>>()
const discarded = new WeakSet<EmulatedProcess>()
let latestUser: EmulatedProcess | undefined

export const getOpenConnections = perProcess(() => new Set<Discardable>())

/** Must precede each use of SQLite by a process. */
export function noteUse(owner: EmulatedProcess): void {
  if (owner === latestUser) return
  if (discarded.has(owner))
    owner.abortUnsupported(
      `SQLite in more than ${OPEN_RUNS_MAX} runs at once`,
      'finish a run before you start further ones',
    )
  latestUser = owner
  const { environment, id } = owner.host
  const processes = runs.get(environment) ?? new Map<string, EmulatedProcess>()
  const previous = processes.get(id)
  if (previous !== undefined && previous !== owner) discardConnections(previous)
  runs.delete(environment)
  runs.set(environment, processes.set(id, owner))
  for (const [run, displaced] of [...runs].slice(0, -OPEN_RUNS_MAX)) {
    for (const other of displaced.values()) discardConnections(other)
    runs.delete(run)
  }
}

function discardConnections(owner: EmulatedProcess): void {
  for (const connection of getOpenConnections(owner)) {
    connection.discard()
    discarded.add(owner)
  }
}
