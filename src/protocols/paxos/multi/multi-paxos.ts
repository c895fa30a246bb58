import { clone } from '../../../data/clone.ts'
import { configured } from '../../../node/configured.ts'
import { defineNode } from '../../../node/define-node.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import { validateDriftBound } from '../../../problems/leases.ts'
import type { Quorums } from '../../../problems/quorums/quorums.ts'
import { validateQuorums } from '../../../problems/quorums/validation.ts'
import { newReplica } from '../../../problems/sessions.ts'
import { checkStateMachine } from '../../../problems/state-machine.ts'
import { replicaMessageHandlers } from './ballots.ts'
import { selectRules } from './bugs.ts'
import { askToLead, awaitLeader, beat, request } from './leading.ts'
import { applyChosen } from './learning.ts'
import { grantLease } from './master-lease.ts'
import type { MultiPaxosMessage } from './messages.ts'
import { query } from './reads.ts'
import { type MultiPaxosNode, type MultiPaxosOptions, machineOf, type Timeout } from './state.ts'

const definition = defineNode<MultiPaxosNode, MultiPaxosMessage, MultiPaxosOptions, Timeout>('multi-paxos', {
  initial(options) {
    const machine = machineOf(options)
    return {
      promised: null,
      accepted: {},
      chosen: {},
      snapshot: { slot: 0, replica: newReplica(machine) },
      lastApplied: 0,
      replica: newReplica(machine),
      role: { type: 'follower', leader: null },
    }
  },
  persistent: ['promised', 'accepted', 'chosen', 'snapshot'],
  logs: ['accepted', 'chosen'],
  boot(state, ctx) {
    state.replica = clone(state.snapshot.replica)
    state.lastApplied = state.snapshot.slot
    applyChosen(state, ctx)
    // It may have granted a lease just before the crash, so it assumes that it did.
    grantLease(state, ctx)
    awaitLeader(ctx)
  },
  on: {
    ...replicaMessageHandlers,
    query,
    register: request,
    command: request,
  },
  timeout: { leader: askToLead, heartbeat: beat },
})

const checkOptions = is.options<MultiPaxosOptions>({
  quorums: (given, option) => validateQuorums(given as Quorums, { option }),
  machine: checkStateMachine,
  leaderTimeout: is.range('[ms(150), ms(300)]'),
  heartbeat: is.time(),
  snapshotThreshold: is.integer(),
  masterLease: is.time(),
  driftBound: validateDriftBound,
  bug: (given) => selectRules(given as string),
})

/**
 * Multi-Paxos (Lamport 2001, §3): a log in which every slot is an instance of Paxos. A stable leader
 * has one ballot promised for all slots and needs only phase 2. Catch-up, snapshots and master
 * leases follow Chandra, Griesemer & Redstone, "Paxos Made Live" (2007, §4–5).
 * @throws UsageError for unknown or invalid options.
 */
export const multiPaxos: NodeFactory<MultiPaxosNode, MultiPaxosOptions> = configured(
  definition,
  (options: MultiPaxosOptions) => checkOptions(options, 'multiPaxos()'),
)
