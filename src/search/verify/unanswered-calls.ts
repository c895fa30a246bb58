// Notes on calls without a timeout. A generator whose reply never comes takes no further step, so
// its properties may hold only because it has stopped.

import { type Diagnostic, emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { PendingCall } from '../../simulator/node/context.ts'
import type { LocalStates } from './states/nodes/local-states.ts'
import type { TransitionSystem } from './states/transition-system.ts'

export function describeEndlessWait(node: string, { to, type }: PendingCall): string {
  return `${node} waits for ever for the reply to '${type}' from ${to}`
}

/** Emits a note for each call that is still pending in a terminal state. */
export function notePendingCalls(
  { local, configurations }: TransitionSystem,
  vector: Int32Array,
  start: number,
): void {
  for (const node of local.generatorNodes) {
    const id = configurations.getLocal(vector[start + node]!)
    const note = createNote(local, id, 'in some executions')
    if (note !== null) emitDiagnostic(note)
  }
}

/** Lists the calls that no step answered. If other nodes go on for ever, no terminal state has them. */
export function listUnansweredCalls(local: LocalStates): Diagnostic[] {
  if (local.generatorNodes.length === 0) return []
  const notes = local.locals.values.map((_, id) =>
    createNote(local, id, 'in every execution that makes this call'),
  )
  const bySubject = new Map(notes.flatMap((note) => (note === null ? [] : [[note.subject, note]])))
  for (let transition = 0; transition < local.transitions.size; transition++) {
    const source = local.sources.items[transition]!
    const note = notes[source]
    if (!note || local.transitions.next(transition) === source) continue
    const stimulus = local.decodeInput(local.inputs.items[transition]!)
    const isReply = stimulus.type === 'deliver' && (stimulus.envelope.call ?? 0) < 0
    if (isReply) bySubject.delete(note.subject)
  }
  return [...bySubject.values()]
}

function createNote(local: LocalStates, id: number, when: string): Diagnostic | null {
  const { node, generator } = local.locals.values[id]!
  if (generator?.pendingCall === undefined) return null
  const { pendingCall } = generator
  return {
    code: 'unanswered-call',
    subject: `${local.getSpec(node).kind}/${pendingCall.type}`,
    message: `${when}, ${describeEndlessWait(local.ids[node]!, pendingCall)}; if it should go on, give the call a timeout`,
  }
}
