// The node definition of a viewstamped replica. `unlessStale` drops messages of earlier views, and
// all messages during recovery.

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { logService, newReplica } from '../../../protocols/problems/sessions.ts'
import { checkStateMachine } from '../../../protocols/problems/state-machine.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import { selectRules, viewstampedReplicationBugs } from './bugs.ts'
import type { ViewstampedReplicationMessage } from './messages.ts'
import {
  handleRequest,
  normalHandlers,
  resetPrimaryTimer,
  serveAsPrimary,
} from './normal-operation.ts'
import { handleQuery } from './reads.ts'
import { recover, recoveryHandlers, stateTransferHandlers } from './recovery.ts'
import {
  getPrimary,
  type Timeout,
  unlessStale,
  type ViewstampedReplica,
  type ViewstampedReplicationOptions,
} from './state.ts'
import { changeView, handleHeartbeatTimeout, viewChangeHandlers } from './view-change.ts'

const replica = defineNode<
  ViewstampedReplica,
  ViewstampedReplicationMessage,
  ViewstampedReplicationOptions,
  Timeout
>('viewstamped-replication', {
  initial({ machine = keyValueStore }) {
    return {
      // The incarnation count.
      starts: 0,
      viewNumber: 0,
      lastNormalView: 0,
      log: [],
      // A `replica` field holds the state machine, with the sessions of its clients.
      checkpoint: { opNumber: 0, replica: newReplica(machine) },
      commitNumber: 0,
      replica: newReplica(machine),
      status: { type: 'backup' },
    }
  },
  persistent: ['starts', 'viewNumber'],
  boot(state, ctx) {
    state.starts++
    if (selectRules(ctx.options.bug).mustRecover(state.starts)) {
      state.status = { type: 'recovering', responses: [] }
      recover(state, ctx)
    } else if (getPrimary(state.viewNumber, ctx) === ctx.self) serveAsPrimary(state, ctx)
    else resetPrimaryTimer(ctx)
  },
  on: {
    prepare: unlessStale(normalHandlers.prepare),
    prepareOk: unlessStale(normalHandlers.prepareOk),
    commit: unlessStale(normalHandlers.commit),
    startViewChange: unlessStale(viewChangeHandlers.startViewChange),
    doViewChange: unlessStale(viewChangeHandlers.doViewChange),
    startView: unlessStale(viewChangeHandlers.startView),
    getState: unlessStale(stateTransferHandlers.getState),
    newState: unlessStale(stateTransferHandlers.newState),
    ...recoveryHandlers,
    query: handleQuery,
    register: handleRequest,
    command: handleRequest,
  },
  steady: ['primary', 'commit', 'recovery'],
  timeout: {
    // The primary has been silent, or a view change has stalled.
    primary: (state, ctx) => changeView(state, state.viewNumber + 1, ctx),
    // The primary's heartbeat, a Commit message.
    commit: handleHeartbeatTimeout,
    recovery: recover,
  },
})

const service = withService(replica, {
  ...logService,
  name: 'Viewstamped Replication',
  internal: Object.keys({
    ...normalHandlers,
    ...viewChangeHandlers,
    ...stateTransferHandlers,
    ...recoveryHandlers,
  }),
  applied: 'commitNumber',
  describeLeader: ({ status, viewNumber }) =>
    status.type === 'primary' ? `primary of view ${viewNumber}` : null,
})

/**
 * A replica of viewstamped replication (Liskov & Cowling, "Viewstamped Replication Revisited",
 * 2012). The log is kept in the memory of several replicas, not on disk. The primary of each view
 * is fixed in advance, so there are no elections.
 * @throws UsageError for invalid options.
 */
export const viewstampedReplication = withOptionChecks(service, 'viewstampedReplication()', {
  machine: checkStateMachine,
  primaryTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  heartbeat: is.time(),
  checkpointEvery: is.integer(),
  bug: is.oneOf(Object.keys(viewstampedReplicationBugs)),
})
