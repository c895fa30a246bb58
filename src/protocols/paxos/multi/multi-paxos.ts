import { clone } from '../../../simulator/data/clone.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import { validateDriftBound } from '../../problems/leases.ts'
import type { Quorums } from '../../problems/quorums/quorums.ts'
import { validateQuorums } from '../../problems/quorums/validation.ts'
import { logService, newReplica } from '../../problems/sessions.ts'
import { checkStateMachine } from '../../problems/state-machine.ts'
import { formatBallot } from '../ballot.ts'
import { replicaMessageHandlers } from './ballots.ts'
import { selectRules } from './bugs.ts'
import {
  handleClientRequest,
  handleHeartbeatTimeout,
  handleLeaderTimeout,
  resetLeaderTimer,
} from './leading.ts'
import { applyChosen } from './learning.ts'
import { grantLease } from './master-lease.ts'
import { handleQuery } from './reads.ts'
import {
  getMachine,
  type MultiPaxosMessage,
  type MultiPaxosNode,
  type MultiPaxosOptions,
  type Timeout,
} from './state.ts'

const definition = defineNode<MultiPaxosNode, MultiPaxosMessage, MultiPaxosOptions, Timeout>(
  'multi-paxos',
  {
    initial(options) {
      const machine = getMachine(options)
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
    // The fields that can grow long, whose writes are tracked entry by entry.
    logs: ['accepted', 'chosen'],
    boot(state, ctx) {
      state.replica = clone(state.snapshot.replica)
      state.lastApplied = state.snapshot.slot
      applyChosen(state, ctx)
      // The replica may have granted the leader a lease just before the crash, so it assumes that
      // it did.
      grantLease(state, ctx)
      resetLeaderTimer(ctx)
    },
    on: {
      ...replicaMessageHandlers,
      query: handleQuery,
      register: handleClientRequest,
      command: handleClientRequest,
    },
    timeout: { leader: handleLeaderTimeout, heartbeat: handleHeartbeatTimeout },
    steady: ['leader', 'heartbeat'],
  },
)

const service = withService(definition, {
  ...logService,
  name: 'Multi-Paxos',
  internal: Object.keys(replicaMessageHandlers),
  applied: 'lastApplied',
  describeLeader: ({ role, promised }) =>
    role.type === 'leader' ? `leader of ballot ${formatBallot(promised!)}` : null,
})

/**
 * Multi-Paxos (Lamport 2001, §3): a log in which every slot is an instance of Paxos. A stable
 * leader has one ballot promised for all slots and needs only phase 2. Catch-up, snapshots and
 * master leases follow Chandra, Griesemer & Redstone, "Paxos Made Live" (2007, §4–5).
 * @throws UsageError for unknown or invalid options.
 */
export const multiPaxos = withOptionChecks(service, 'multiPaxos()', {
  quorums: (value, option) => validateQuorums(value as Quorums, { option }),
  machine: checkStateMachine,
  leaderTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  heartbeat: is.time(),
  snapshotThreshold: is.integer(),
  snapshotGrowth: is.number(),
  masterLease: is.time(),
  driftBound: validateDriftBound,
  bug: (value) => selectRules(value as string),
})
