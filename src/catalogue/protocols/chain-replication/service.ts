import { logService } from '../../../protocols/problems/sessions.ts'
import type { Service } from '../../../simulator/node/service.ts'

/** The servers and their master are one service. */
export const chainService: Service<unknown> = {
  ...logService,
  name: 'chain replication',
  internal: [
    ...['alive', 'ready', 'configure', 'confirm'],
    ...['succeed', 'incomplete', 'copy', 'disconnected'],
    ...['forward', 'update', 'ack', 'versionQuery', 'version'],
  ],
  applied: 'applied',
  describeLeader: () => null,
}
