// Plans hold the runtime fault `early-timers` in four forms. `runtimeFault` writes the one with
// `version: 2`, which reaches all real code. Releases up to 0.10.0 stored the other three, which
// keep their runs. Only this module tells the forms apart. A stored plan is never rewritten, because
// its prefix hashes cover the JSON of its faults; and the version is in the fault, so that it goes
// wherever the fault is copied.

import type { RuntimeEffect } from '../node/runtime-fault-kinds.ts'
import type { Fault, TimedFault } from './fault-types.ts'

export type RuntimeFault = Extract<Fault, { type: 'runtime' }>

interface StoredForm {
  readonly effects: readonly RuntimeEffect[]
  /** The nodes to which it is limited, as its description names them. */
  readonly scope?: string
}

const currentEffects: readonly RuntimeEffect[] = [
  'early-program-timers',
  'early-async-timers',
  'early-first-timers',
  'early-timers-in-order',
]

/** The forms without a version, by their names in plans. */
const storedForms = new Map<string, StoredForm>([
  ['early-timers', { effects: ['early-program-timers'], scope: 'programs' }],
  ['inline-early-timers', { effects: ['early-async-timers'], scope: 'async nodes' }],
  [
    'coarse-timers',
    { effects: ['early-program-timers', 'early-async-timers', 'early-first-timers'] },
  ],
])

function findStoredForm(fault: Fault): StoredForm | undefined {
  const isStored = fault.type === 'runtime' && fault.version === undefined
  return isStored ? storedForms.get(fault.fault) : undefined
}

function toStoredForm({ version: _, ...fault }: RuntimeFault, name: string): RuntimeFault {
  return { ...fault, fault: name as RuntimeFault['fault'] }
}

/** Returns the kind by which the API and reports know a runtime fault. */
export function getRuntimeKind(fault: RuntimeFault): RuntimeFault['fault'] {
  return findStoredForm(fault) ? 'early-timers' : fault.fault
}

export function listRuntimeEffects(fault: RuntimeFault): readonly RuntimeEffect[] {
  const kind = getRuntimeKind(fault)
  return kind === 'early-timers' ? (findStoredForm(fault)?.effects ?? currentEffects) : [kind]
}

/**
 * Gives `early-timers` its version, and returns any other fault itself. Every fault that code or a
 * command supplies passes through here; those of a plan must not.
 */
export function markEarlyTimers<Given extends Fault>(fault: Given): Given {
  // It may not have been validated yet.
  if (fault?.type === 'call') {
    const action = markEarlyTimers(fault.action as Fault)
    return action === fault.action ? fault : { ...fault, action }
  }
  const isUnmarked =
    fault?.type === 'runtime' && fault.fault === 'early-timers' && fault.version === undefined
  return isUnmarked ? { ...fault, version: 2 } : fault
}

/** Like `markEarlyTimers`, for a fault with its time or condition. */
export function markFaultEntry<Entry extends { readonly fault: Fault }>(entry: Entry): Entry {
  const fault = markEarlyTimers(entry.fault)
  return fault === entry.fault ? entry : { ...entry, fault }
}

/** For example: `early-timers`, or `early-timers (programs only)` for a stored form. */
export function formatRuntimeKind(fault: RuntimeFault): string {
  const scope = findStoredForm(fault)?.scope
  return `${getRuntimeKind(fault)}${scope === undefined ? '' : ` (${scope} only)`}`
}

/** Reads the text of `formatRuntimeKind`. An unknown kind is left to validation. */
export function parseRuntimeFault(node: string, text: string): Fault {
  const fault = { type: 'runtime', node, fault: text } as RuntimeFault
  const limited = [...storedForms]
    .filter(([, { scope }]) => scope !== undefined)
    .map(([name]) => toStoredForm(fault, name))
  return limited.find((form) => formatRuntimeKind(form) === text) ?? markEarlyTimers(fault)
}

/**
 * Returns the faults that a seed drew when a plan was shrunk from it, given those that it draws now.
 * They differ if the shrunk plan has a stored form.
 * @param isJitterRun Such a run had one form for programs and one for async nodes.
 */
export function restoreDrawnFaults(
  drawn: readonly TimedFault[],
  shrunk: readonly TimedFault[],
  isJitterRun: boolean,
): readonly TimedFault[] {
  const stored = shrunk.map(({ fault }) => fault).filter(findStoredForm) as RuntimeFault[]
  if (stored.length === 0) return drawn
  return drawn.flatMap(({ at, fault }) => {
    if (fault.type !== 'runtime' || fault.fault !== 'early-timers') return { at, fault }
    const names = isJitterRun
      ? ['early-timers', 'inline-early-timers']
      : [(stored.find(({ node }) => node === fault.node) ?? fault).fault]
    return names.map((name) => ({ at, fault: toStoredForm(fault, name) }))
  })
}
