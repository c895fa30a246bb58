import { logService } from '../../../protocols/problems/sessions.ts'
import type { Service } from '../../../simulator/node/service.ts'

/** The servers and their master are one service. */
export const primaryBackupService: Service<unknown> = {
  ...logService,
  name: 'primary-backup',
  internal: ['alive', 'roles', 'suspend', 'suspended', 'update', 'copy', 'ack', 'ready'],
  applied: 'applied',
  describeLeader: () => null,
}
