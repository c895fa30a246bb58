import type { ViewedNode } from '../../views/shared/protocol-view.ts'
import { hashRingDrawing } from './hash-ring.tsx'
import { multiPaxosDrawing } from './multi-paxos.ts'
import { paxosDrawing } from './paxos.tsx'
import type { MessageAppearance, ProtocolDrawing } from './protocol-drawing.ts'
import { raftDrawing } from './raft.tsx'
import { twoPhaseCommitDrawing } from './two-phase-commit.tsx'

const drawings = [
  raftDrawing,
  paxosDrawing,
  multiPaxosDrawing,
  twoPhaseCommitDrawing,
  hashRingDrawing,
] as readonly unknown[] as readonly ProtocolDrawing[]

/** Returns the drawing of the built-in protocol that some of the nodes run, if any. */
export function findDrawing(nodes: readonly ViewedNode[]): ProtocolDrawing | undefined {
  return drawings.find(({ kinds }) => {
    const peers = nodes.filter(({ kind }) => kinds.includes(kind))
    return peers.length > 0 && !peers.some(({ isUserKind }) => isUserKind)
  })
}

export function describeMessage(
  drawing: ProtocolDrawing | undefined,
  message: unknown,
): MessageAppearance {
  try {
    return drawing?.describeMessage(message) ?? {}
  } catch {
    // Another node of the scenario may use the same type with other fields.
    return {}
  }
}
