// The kinds of fault and request that a run of the key-value suite can have, and whether it had them.

import type { Tolerance } from '../../../../protocols/conformance/fault-profiles.ts'
import type { Gap } from '../../../../search/campaign/pass-summary.ts'
import { getDuration } from '../../../../simulator/faults/traits.ts'
import type { Client } from './client.ts'
import type { Cluster } from './cluster.ts'
import type { Interruptions } from './interruptions.ts'
import { type ChangeMethod, isComplete } from './membership/members.ts'
import type { RunSettings, Suite } from './settings.ts'
import type { RequestKind } from './steps.ts'
import type { StoreChecks } from './store-checks.ts'

interface EndedRun {
  readonly client: Client
  readonly cluster: Cluster
  readonly checks: StoreChecks
  readonly interruptions: Interruptions
  readonly settings: RunSettings
}

interface Kind {
  /** The switches in `tolerates` that can turn it off. */
  readonly options?: readonly (keyof Tolerance)[]
  /** The entry of `tolerates.permanent` that turns it on. */
  readonly permanent?: 'crash' | 'clockJump'
  /** The function of the adapter that it needs. */
  readonly method?: 'cas' | 'delete' | 'members'
  /** Whether it applies only to programs, because a class cannot write files. */
  readonly needsFiles?: true
  hasHappened(run: EndedRun): boolean
}

interface Stop {
  readonly type: 'crash' | 'kill'
  readonly node: string
  /** Whether the server has stayed down. */
  readonly isFinal: boolean
}

/** @param label Matches the labels under which a run counts its faults. */
const hasFault = (label: RegExp) => (run: EndedRun) =>
  [...run.cluster.control.counters.faults.keys()].some((counted) => label.test(counted))

const hasReturned = (wanted: RequestKind) => (run: EndedRun) =>
  run.client.requests.some(({ kind, returned }) => kind === wanted && returned)

/** Lists the crashes and kills so far. A profile may crash a server for good without marking that. */
function listStops({ cluster }: EndedRun): Stop[] {
  const down = cluster.control.instances.filter(({ isMember, up }) => isMember && !up)
  return cluster.listFaults().flatMap(({ fault }) => {
    if (fault.type !== 'crash' && fault.type !== 'kill') return []
    const isFinal = getDuration(fault) === undefined && down.some(({ id }) => id === fault.node)
    return { type: fault.type, node: fault.node, isFinal }
  })
}

const listRestarts = (run: EndedRun) => listStops(run).filter(({ isFinal }) => !isFinal)

function hasRestartedMajority(run: EndedRun): boolean {
  return 2 * new Set(listRestarts(run).map(({ node }) => node)).size >= run.settings.nodes.length
}

/** A connection counts a lost segment as a fault, and a lost message is counted as dropped. */
function hasLostMessage(run: EndedRun): boolean {
  return hasFault(/^loss$/)(run) || run.cluster.control.counters.dropped.loss > 0
}

const hasCompleted = (wanted: ChangeMethod) => (run: EndedRun) =>
  run.client.members.changes.some((change) => change.method === wanted && isComplete(change))

const membersKind = 'lists of members'

const kinds: Readonly<Record<string, Kind>> = {
  crashes: { options: ['crashes'], hasHappened: (run) => listRestarts(run).length > 0 },
  'crashes of a majority': {
    options: ['crashes', 'majorityCrashes'],
    hasHappened: hasRestartedMajority,
  },
  'power loss': {
    options: ['crashes', 'powerLoss'],
    hasHappened: (run) => listRestarts(run).some(({ type }) => type === 'crash'),
  },
  'stops between file changes': {
    options: ['crashes'],
    needsFiles: true,
    hasHappened: ({ interruptions: { tried } }) => tried.has('kill') || tried.has('crash'),
  },
  'torn writes': {
    options: ['crashes', 'powerLoss'],
    needsFiles: true,
    hasHappened: ({ interruptions }) => interruptions.tried.has('tear'),
  },
  'servers that stay down': {
    permanent: 'crash',
    hasHappened: (run) => listStops(run).some(({ isFinal }) => isFinal),
  },
  partitions: { options: ['partitions'], hasHappened: hasFault(/^partition/) },
  'lost messages': { options: ['loss'], hasHappened: hasLostMessage },
  'duplicate messages': {
    options: ['duplicates'],
    hasHappened: ({ cluster }) => cluster.control.counters.duplicates > 0,
  },
  'late messages': { options: ['delays'], hasHappened: hasFault(/^(delay|clog)$/) },
  pauses: { options: ['pauses'], hasHappened: hasFault(/^pause$/) },
  'clock drift': { options: ['clockDrift'], hasHappened: hasFault(/^clockDrift$/) },
  'clock jumps': { permanent: 'clockJump', hasHappened: hasFault(/clockJump$/) },
  cas: { method: 'cas', hasHappened: hasReturned('cas') },
  deletions: { method: 'delete', hasHappened: hasReturned('delete') },
  [membersKind]: {
    method: 'members',
    hasHappened: ({ client }) => client.membersCalls.some(({ names }) => names),
  },
}

/** These are named only if the adapter can change the members. */
const changeKinds: Readonly<Record<string, Kind>> = {
  'adding a server': { hasHappened: hasCompleted('addServer') },
  'removing a server': { hasHappened: hasCompleted('removeServer') },
  'overlapping changes': {
    options: ['overlappingChanges'],
    hasHappened: ({ client }) => client.members.changes.some(({ overlaps }) => overlaps),
  },
}

const neverChanged = ['fewer members than at the start', 'requests to removed servers']

const peerMessagesLabel = 'messages between servers'

const skippedMembersLabel = 'members that were not compared'

const changeLabels = { completed: 'completed change', open: 'open change' } as const

/**
 * Lists the kinds that a run has had, its episode or profile, and its changes of membership. The
 * label of a change has the run's seed, so that it is counted once even if the run is repeated.
 */
export function listTried(run: EndedRun): string[] {
  const { seed } = run.cluster.control.plan
  return [
    run.settings.faults,
    run.client.openCalls.createCountLabel(run.checks.listServing()),
    ...(run.checks.hasSkippedMembers ? [skippedMembersLabel] : []),
    ...(run.client.traffic.hasPeerMessages ? [peerMessagesLabel] : []),
    ...Object.entries({ ...kinds, ...changeKinds })
      .filter(([, { hasHappened }]) => hasHappened(run))
      .map(([name]) => toLabel(name)),
    ...run.client.members.changes.map(
      (change, index) =>
        `${changeLabels[isComplete(change) ? 'completed' : 'open']}: ${index} of ${seed}`,
    ),
  ]
}

export function hasHadPeerMessages(tried: ReadonlySet<string>): boolean {
  return tried.has(peerMessagesLabel)
}

/** Returns of how many healthy servers the runs have compared the members. */
export function getMembersCoverage(tried: ReadonlySet<string>): 'none' | 'some' | 'all' {
  if (!tried.has(toLabel(membersKind))) return 'none'
  return tried.has(skippedMembersLabel) ? 'some' : 'all'
}

/** Counts the changes of all runs, each once, however many calls it took. */
export function countChanges(tried: ReadonlySet<string>): { completed: number; open: number } {
  const count = (prefix: string) => [...tried].filter((label) => label.startsWith(prefix)).length
  return { completed: count(changeLabels.completed), open: count(changeLabels.open) }
}

/** Names what no run has had, with the option that has turned it off. */
export function listOmissions(tried: ReadonlySet<string>, suite: Suite): Gap[] {
  const canChange = suite.adapter.addServer !== undefined
  const hasFiles = suite.adapter.program !== undefined
  const untried = (text: string, advice?: string): Gap => ({ type: 'untried', text, advice })
  return [
    ...Object.entries({ ...kinds, ...(canChange && changeKinds) })
      .filter(([name, { needsFiles }]) => (hasFiles || !needsFiles) && !tried.has(toLabel(name)))
      .map(([text, kind]): Gap => ({ text, ...explainOmission(kind, suite) })),
    ...(hasFiles ? [untried('disk errors')] : []),
    untried('other cluster sizes', 'set servers'),
    ...(canChange
      ? neverChanged.map((text) => untried(text))
      : [untried('membership changes', 'add addServer and removeServer to the adapter')]),
  ]
}

function explainOmission(
  { options = [], permanent, method }: Kind,
  { adapter, tolerates }: Suite,
): Omit<Gap, 'text'> {
  if (permanent && !tolerates.permanent?.includes(permanent))
    return { type: 'off', advice: `add '${permanent}' to tolerates.permanent` }
  if (method && adapter[method] === undefined)
    return { type: 'untried', advice: `add ${method} to the adapter` }
  const option = options.find((name) => tolerates[name] === false)
  const type = option === 'crashes' ? 'off' : 'untried'
  return { type, advice: option && `set tolerates.${option} to true` }
}

/** Some profiles have the name of a kind. */
function toLabel(kind: string): string {
  return `kind: ${kind}`
}
