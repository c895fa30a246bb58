import type { Micros } from '../kernel/time.ts'
import { hasCallback, listItems } from '../options/extra-arguments.ts'
import type { Fault, FaultType, Intrusion } from './fault-types.ts'

/** What generators, the guided search and the shrinker need to know about a type of fault. */
interface FaultTraits {
  /** The recovery action that ends it. */
  readonly endedBy?: FaultType
  /** It is a recovery action, which only ends other faults. */
  readonly isRecovery?: true
  /** It takes one node down. */
  readonly stopsNode?: true
  /** It applies to the links from the nodes `from` to the nodes `to`; a missing list means all. */
  readonly affectsLinks?: true
  /** It changes only what happens to messages, and nothing in a node. */
  readonly affectsOnlyMessages?: true
  /** It may drop messages, rather than only delay them. */
  readonly canLoseMessages?: true
  /** It never has a duration. */
  readonly isInstantaneous?: true
  /** It is an attacker's action on messages. */
  readonly isIntrusion?: true
  /**
   * A guided run may inject it at any time. Clock and disk faults come in related sequences
   * instead.
   */
  readonly isStandalone?: true
  /** `chaos` may move it next to the start or end of another fault. */
  readonly isClustered?: true
}

const recovery: FaultTraits = { isRecovery: true, isInstantaneous: true }
const intrusion: FaultTraits = { isIntrusion: true, isInstantaneous: true }
const link = { endedBy: 'heal', affectsLinks: true, affectsOnlyMessages: true } as const

/** The types whose faults have a list of senders. They do not compile without `affectsLinks`. */
type TypeWithSenders = Extract<Required<Fault>, { from: readonly string[] }>['type']

const traitsByType = {
  crash: { endedBy: 'restart', stopsNode: true, isStandalone: true, isClustered: true },
  wipe: { endedBy: 'restart', stopsNode: true, isStandalone: true, isClustered: true },
  pause: { endedBy: 'resume', stopsNode: true, isStandalone: true, isClustered: true },
  partition: {
    endedBy: 'heal',
    affectsOnlyMessages: true,
    canLoseMessages: true,
    isStandalone: true,
    isClustered: true,
  },
  clog: { ...link, isStandalone: true, isClustered: true },
  degrade: { ...link, canLoseMessages: true, isStandalone: true },
  delay: { ...link, isStandalone: true },
  slow: { isStandalone: true },
  outage: { isClustered: true },
  disk: { endedBy: 'restart' },
  upgrade: {},
  kill: { endedBy: 'restart', stopsNode: true },
  deploy: { stopsNode: true },
  disconnect: { endedBy: 'heal' },
  database: { endedBy: 'restart' },
  clockDrift: {},
  runtime: {},
  add: { isInstantaneous: true },
  remove: { isInstantaneous: true },
  clockJump: { isInstantaneous: true },
  writeBack: { isInstantaneous: true },
  restart: recovery,
  resume: recovery,
  heal: recovery,
  replay: intrusion,
  alter: intrusion,
  forge: intrusion,
  call: { isInstantaneous: true },
} satisfies Record<FaultType, FaultTraits> & Record<TypeWithSenders, { affectsLinks: true }>

/** A new type of fault is generated only once it is also among the kinds of `chaos`. */
export const faultTraits: Readonly<Record<FaultType, FaultTraits>> = traitsByType

/** The faults whose row has a trait, so that the compiler checks a `switch` over them. */
type FaultWith<Trait extends keyof FaultTraits> = {
  [Type in FaultType]: (typeof traitsByType)[Type] extends Record<Trait, true>
    ? Extract<Fault, { type: Type }>
    : never
}[FaultType]

export function affectsLinks(fault: Fault): fault is FaultWith<'affectsLinks'> {
  return faultTraits[fault.type].affectsLinks === true
}

export function affectsOnlyMessages(fault: Fault): fault is FaultWith<'affectsOnlyMessages'> {
  return faultTraits[fault.type].affectsOnlyMessages === true
}

export function isIntrusion(fault: Fault): fault is Intrusion {
  return faultTraits[fault.type].isIntrusion === true
}

/** Whether a `faultLabel`, such as `partition-ring`, is that of a standalone type. */
export function isStandaloneKind(label: string): boolean {
  return faultTraits[label.split(/\W/)[0] as FaultType]?.isStandalone === true
}

/** The duration of a fault in µs; `undefined` if it does not end by itself. */
export function getDuration(fault: Fault): Micros | undefined {
  return 'lasts' in fault ? fault.lasts : undefined
}

/** Whether a value is or holds a callback or a fault, and so is more than a label. */
export function hasCallbackOrFault(value: unknown): boolean {
  return hasCallback(value) || listItems(value).some((it) => Object(it).type in faultTraits)
}
