import { cluster } from '../../simulator/node/define-node.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Property } from '../../simulator/properties/property.ts'
import type { Nodes, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { TransactionalResource } from '../problems/transactional-resource.ts'
import { clientsMakeProgress } from './client-progress.ts'
import { createCommitContests } from './commit-contests.ts'
import {
  commitAgreement,
  commitNeedsAllVotes,
  commitsWithoutFaults,
  outcomesMatchOutputs,
  preparedNodesDecide,
} from './commit-properties.ts'
import { appendResource, auditor, boundedWorker, worker } from './commit-workload.ts'
import { listPermanentKinds } from './fault-profiles.ts'
import {
  defineSuite,
  getProtocolKind,
  type Variant,
  type VerifiableSuiteOptions,
  verifiableSuiteShape,
} from './suite.ts'

/** The roles of a commit protocol. They may be the same node kind. */
export interface CommitProtocol {
  /** Creates the node that receives the clients' requests. */
  readonly coordinator: () => NodeSpec
  /** Creates a node that manages `resource`. */
  readonly participant: (options: { readonly resource: TransactionalResource }) => NodeSpec
}

/** The options of {@link atomicCommitSuite}. */
export interface AtomicCommitSuiteOptions extends VerifiableSuiteOptions {
  /**
   * Whether the running participants must decide while a minority of the nodes, which may include
   * the coordinator, stays down.
   * @defaultValue false
   */
  readonly nonBlocking?: boolean
}

const checkProtocol = is.options<CommitProtocol>(
  { coordinator: is.anything, participant: is.anything },
  ['coordinator', 'participant'],
)
const checkOptions = is.options<AtomicCommitSuiteOptions>({
  ...verifiableSuiteShape,
  nonBlocking: is.boolean(),
})

/** `checkConformance` has no suite for this problem. */
const adviceForRealCode =
  'For async code and programs, use simulated from lightcone/inline, with checks of your own.'

/**
 * The conformance suite for commit protocols such as two-phase commit. The coordinator answers each
 * `CommitRequest` with a `CommitResponse`. Participants output
 * `{ type: 'prepared', transaction, work }` when they vote yes, and
 * `{ type: 'decided', transaction, decision }` when they commit or abort.
 * @throws UsageError for invalid arguments.
 * @example
 * export default atomicCommitSuite({ coordinator, participant })
 */
export function atomicCommitSuite(
  protocol: CommitProtocol,
  options: AtomicCommitSuiteOptions = {},
): Scenario {
  const { nonBlocking = false } = checkOptions(options, 'atomicCommitSuite()')
  const { coordinator, participant } = checkProtocol(protocol, 'the roles of atomicCommitSuite()')
  const createParticipant = () => participant({ resource: appendResource })
  const getKind = (role: keyof CommitProtocol, create: () => NodeSpec) =>
    getProtocolKind(protocol[role], create, `the ${role} of atomicCommitSuite()`, adviceForRealCode)
  getKind('participant', createParticipant)
  const kind = getKind('coordinator', coordinator)
  // In the profile `liveness`, the auditor's transaction may then need a node that never returns.
  const mayStayDown = listPermanentKinds(options.tolerates ?? {}, nonBlocking).some(
    (kind) => kind !== 'clockJump',
  )
  const createNodes = (variant: Variant): Nodes => ({
    coordinator: coordinator(),
    ...cluster(variant.servers.length, createParticipant()),
    ...createClients(variant),
  })
  return defineSuite(
    {
      title: `${kind} implements atomic commit`,
      seeds: 1_500,
      servers: [2, 3],
      // Faults are injected for this many protocol timeouts.
      faultTimeouts: 15,
      survivesMinority: nonBlocking,
      roughWorkFactor: 2,
      build: (variant) => ({
        nodes: createNodes(variant),
        holds: [...createSafetyProperties(), ...createProgressProperties(variant, mayStayDown)],
      }),
      contested: createCommitContests((variant) => ({
        nodes: createNodes(variant),
        holds: createSafetyProperties(),
      })),
      buildBounded: (participants) =>
        buildBounded(coordinator(), createParticipant(), participants),
    },
    options,
  )
}

/** Builds a small variant for the model checker. */
function buildBounded(
  coordinator: NodeSpec,
  participant: NodeSpec,
  participants: readonly string[],
) {
  return {
    nodes: {
      coordinator,
      ...cluster(participants.length, participant),
      c1: boundedWorker({ participants }),
    },
    holds: createSafetyProperties(),
    // Two initial states: all participants can vote yes, or the last must vote no.
    initial: [{}, { c1: { refuser: participants.at(-1) } }],
    caveat:
      'With one transaction and no check of progress, this cannot show a conflict between transactions, or a participant that stays in doubt. Use run as well.',
  }
}

function createProgressProperties(variant: Variant, mayStayDown: boolean): Property[] {
  return [
    commitsWithoutFaults(isSerial(variant)),
    preparedNodesDecide(variant.deadline >> 1),
    ...(isAudited(variant) && !(variant.profile === 'liveness' && mayStayDown)
      ? [clientsMakeProgress(auditor, variant)]
      : []),
  ]
}

function createSafetyProperties(): Property[] {
  return [commitAgreement(), commitNeedsAllVotes(), outcomesMatchOutputs()]
}

function createClients(variant: Variant): Nodes {
  const { servers: participants, timeout, stableAt, isRough } = variant
  const options = { participants, timeout, stableAt }
  const thinkTime = isSerial(variant)
    ? ([2 * timeout, 2 * timeout] as const)
    : ([1, timeout >> (isRough ? 2 : 1)] as const)
  const workerCount = isSerial(variant) ? 1 : isRough ? 4 : 2
  return {
    ...cluster(workerCount, worker({ ...options, thinkTime }), 'c'),
    ...(isAudited(variant) && { auditor: auditor(options) }),
  }
}

/** Without faults, one slow client avoids lock conflicts, so every abort is an error. */
function isSerial({ profile }: Variant): boolean {
  return profile === 'none'
}

/**
 * The auditor is a client that commits one transaction on all data after the faults. That is
 * impossible while a node stays down.
 */
function isAudited({ profile }: Variant): boolean {
  return profile !== 'minority-down'
}
