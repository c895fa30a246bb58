// Selectors name faults by call and kind. Reports print them, and `sim.knownFailure` takes them.

import { formatCall } from '../../../search/systematic/call-sites.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { faultTraits } from '../../../simulator/faults/traits.ts'
import * as is from '../../../simulator/options/checks.ts'
import { serviceKinds } from '../../../simulator/simulation/calls/service-kinds.ts'
import type { LoggedFault } from '../../../simulator/simulation/faults/fault-log.ts'
import type { Sim } from '../sim-interface.ts'

export type FaultSelector = NonNullable<Parameters<Sim['knownFailure']>[2]>[number]

/** Faults of these types are logged under kinds of `serviceFaults()`. */
const renamedTypes = ['call', 'database', 'disconnect']

const faultTypes = Object.entries(faultTraits)
  .filter(([type, { isRecovery }]) => !isRecovery && !renamedTypes.includes(type))
  .map(([type]) => type)

const checkFields = is.options<FaultSelector>(
  {
    call: is.name(),
    phase: is.oneOf(['request', 'reply']),
    node: is.name(),
    kinds: is.list(is.oneOf([...new Set([...Object.keys(serviceKinds), ...faultTypes])]), {
      min: 1,
    }),
  },
  [],
  { kind: 'kinds', type: 'kinds', nodes: 'node', name: 'call' },
)

/** @throws UsageError unless there is a selector, and each is valid. */
export function checkSelectors(selectors: readonly FaultSelector[]): void {
  is.list(checkFields, { min: 1 })(selectors, 'the faults of sim.knownFailure')
  is.ensure(
    selectors.every(({ call, node, kinds }) => (call ?? node ?? kinds) !== undefined),
    'Expected each of the faults of sim.knownFailure to have a call, a node or kinds. The option keepGoing lists them.',
  )
}

export function selectsFault(
  { call, phase, node, kinds }: FaultSelector,
  fault: LoggedFault,
): boolean {
  const callNames = fault.call ? [fault.call.name, formatCall(fault.call)] : []
  return (
    (call === undefined || callNames.includes(call)) &&
    (phase === undefined || phase === fault.call?.phase) &&
    (node === undefined || node === fault.node) &&
    (kinds === undefined || kinds.includes(fault.kind))
  )
}

/** Returns few selectors that cover the faults, with those of one call next to each other. */
export function createSelectors(faults: readonly LoggedFault[]): FaultSelector[] {
  return [...groupBy(faults, ({ call }) => call && formatCall(call))].flatMap(([call, atCall]) => {
    const ofOneKind = [...groupBy(atCall, ({ kind, node }) => `${kind} ${node}`).values()]
    const rows = ofOneKind.map((group) => ({ ...group[0]!, phase: findCommonPhase(group) }))
    return [...groupBy(rows, ({ node, phase }) => `${node} ${phase}`).values()].map((group) => {
      const { node, phase } = group[0]!
      const kinds = group.map(({ kind }) => kind).sort()
      return { ...(call && { call }), ...(phase && { phase }), ...(node && { node }), kinds }
    })
  })
}

/** Faults before and after a call's effect reveal different bugs. */
function findCommonPhase(faults: readonly LoggedFault[]): FaultSelector['phase'] {
  const phase = faults[0]!.call?.phase
  return faults.every(({ call }) => call?.phase === phase) ? phase : undefined
}

/** Formats a selector as source code. */
export function formatSelector({ call, phase, node, kinds }: FaultSelector): string {
  const quote = (text: string) => `'${text.replace(/['\\]/g, '\\$&')}'`
  const fields = [
    call && `call: ${quote(call)}`,
    phase && `phase: ${quote(phase)}`,
    node && `node: ${quote(node)}`,
    kinds && `kinds: [${kinds.map(quote).join(', ')}]`,
  ]
  return `{ ${fields.filter(Boolean).join(', ')} }`
}
