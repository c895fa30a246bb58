// The cells of the table of faults: each mode of `serviceFaults()`, for each kind of node.

import { failureModes } from '../../../src/search/systematic/failure-modes.ts'
import { formatTime } from '../../../src/simulator/kernel/time.ts'
import {
  type FailureMode,
  serviceKinds,
  stalledRequestMode,
} from '../../../src/simulator/simulation/calls/service-kinds.ts'

/** `test/real-code/programs/files/file-call.test.ts` covers the modes that hit a program's own calls. */
export const trafficModes = [
  ...failureModes.filter(({ kind }) => kind !== 'disk-error'),
  stalledRequestMode,
]

export type NodeKind = 'handlers' | 'inline nodes' | 'programs'

export type Side = 'caller' | 'callee'

export interface Cell {
  /** For example: `kill at the request: callee for 15 s`. */
  readonly name: string
  readonly mode: FailureMode
  readonly nodeKind: NodeKind
}

/** Returns `null` for a fault of a message or a connection. */
export function getSide({ kind, target }: FailureMode): Side | null {
  if (serviceKinds[kind].scope !== 'node') return null
  return target === 'from' ? 'caller' : 'callee'
}

/** Tells a mode from the others of its kind and phase, in the words of the manual. */
export function describeVariant(mode: FailureMode): string {
  const { kind, phase, duration, after, truncates, before, throttles, losesUnsynced } = mode
  const words = [
    getSide(mode),
    kind === 'error-reply' && (phase === 'reply' ? '502' : throttles ? '429' : '503'),
    duration > 0 && `for ${formatTime(duration)}`,
    after && `(${formatTime(after)} later)`,
    before && '(before it)',
    truncates && 'after a part',
    losesUnsynced && 'losing all',
    mode.timersFirst && 'with timers first',
  ]
  return words.filter(Boolean).join(' ') || 'at once'
}

export function nameMode(mode: FailureMode): string {
  return `${mode.kind} at the ${mode.phase}: ${describeVariant(mode)}`
}

export function needsDatabase({ kind }: FailureMode): boolean {
  return kind === 'restart' || kind === 'failover' || kind === 'demotion'
}

/** What a kind of node lacks, so that the fault cannot happen to it. */
const isImpossible: Record<NodeKind, (mode: FailureMode) => boolean | undefined> = {
  // They have no bytes, HTTP, signals, drivers or event loop, and every crash loses their unsynced writes.
  handlers: (mode) =>
    mode.truncates ||
    mode.kind === 'error-reply' ||
    mode.kind === 'deploy' ||
    needsDatabase(mode) ||
    mode.losesUnsynced ||
    mode.timersFirst,
  // They have no files.
  'inline nodes': ({ kind }) => kind === 'crash',
  programs: () => false,
}

export const cells: readonly Cell[] = (Object.keys(isImpossible) as NodeKind[]).flatMap(
  (nodeKind) =>
    trafficModes
      .filter((mode) => !isImpossible[nodeKind](mode))
      .map((mode) => ({ name: nameMode(mode), mode, nodeKind })),
)
