// Records which host names a run could not resolve, and which of its nodes used their sockets. An
// unknown name beside a server that nothing calls is probably meant for that server.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'

export interface HostUsage {
  /** For each name that no node has, a node that has asked for it. */
  readonly unknownHosts: Map<string, string>
  /** The nodes that have bound a port. */
  readonly servers: Set<string>
  /** The nodes that have called any host, or have been called. */
  readonly activeNodes: Set<string>
}

const usages = new WeakMap<object, HostUsage>()

export function createHostUsage(): HostUsage {
  return { unknownHosts: new Map(), servers: new Set(), activeNodes: new Set() }
}

/** Returns `undefined` for a run without sockets. */
export function findHostUsage(environment: object): HostUsage | undefined {
  return usages.get(environment)
}

const getUsage = (host: NodeInstance) => getOrCreate(usages, host.environment, createHostUsage)

export function noteServer(host: NodeInstance): void {
  getUsage(host).servers.add(host.id)
}

export function noteTraffic(host: NodeInstance): void {
  getUsage(host).activeNodes.add(host.id)
}

export function noteUnknownHost(host: NodeInstance, name: string): void {
  getUsage(host).unknownHosts.set(name, host.id)
  noteTraffic(host)
}
