import { createHostUsage, type HostUsage } from '../../../real-code/shared/sockets/host-usage.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'

/**
 * Finds a stub that is called by the wrong name. That needs both an unknown host and an idle server,
 * because each alone is often intended: optional telemetry, or a pager that must stay silent.
 */
export class UnknownHosts {
  private readonly usage = createHostUsage()

  add({ unknownHosts, servers, activeNodes }: HostUsage): void {
    const { usage } = this
    for (const [name, caller] of unknownHosts) usage.unknownHosts.set(name, caller)
    for (const node of servers) usage.servers.add(node)
    for (const node of activeNodes) usage.activeNodes.add(node)
  }

  describe(): Diagnostic[] {
    const { unknownHosts, servers, activeNodes } = this.usage
    const idle = [...servers].filter((node) => !activeNodes.has(node)).map((node) => `'${node}'`)
    if (idle.length === 0) return []
    return [...unknownHosts].map(([name, caller]) => ({
      code: 'not-exercised',
      case: 'unknown-host',
      subject: `host/${name}`,
      message: `'${caller}' called the host '${name}', which no node has, and no run called the server on ${idle.sort().join(' or ')}. A node's name is its host name, so correct the address or rename the node.`,
    }))
  }
}
