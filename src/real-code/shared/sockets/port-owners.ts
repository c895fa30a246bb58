// Records which node of a run has bound each port. With `network.sharedLocalhost`, traffic for a
// port of localhost goes to its owner; without it, such traffic gets a note.
//
// A port belongs to the node that bound it last, also while that node is down, so that its peers see
// the same errors and delays as if they had used its name. Once two nodes hold a port at the same
// time, it has no owner for the rest of the run: a crash must not redirect one's traffic to the other.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'

export type TransportProtocol = 'TCP' | 'UDP'

/**
 * How long traffic waits for a port that no node has bound yet. Nodes that start at the same time
 * boot one after another, and the first must reach the last.
 */
export const bindingWait = ms(1)

export function sharesLocalhost({ environment }: NodeInstance): boolean {
  return (environment as SimulatedEnvironment).sharesLocalhost
}

interface Port {
  /** All nodes that have bound it. */
  readonly binders: Set<NodeId>
  /** The nodes that found it closed on their own localhost. */
  readonly refused: Set<NodeId>
  latest?: { readonly node: NodeId; isBound(): boolean }
  isAmbiguous: boolean
}

export class PortOwners {
  /** The latest note on traffic that has missed a port of another node. */
  missedPortNote: string | undefined
  private readonly ports = new Map<number, Port>()
  private readonly protocol: TransportProtocol
  private readonly isShared: boolean

  constructor(protocol: TransportProtocol, isShared: boolean) {
    this.protocol = protocol
    this.isShared = isShared
  }

  /** @param isOpen Whether the socket is still open, provided that its node has not crashed. */
  addBinding(number: number, host: NodeInstance, isOpen: () => boolean): void {
    const { id, incarnation } = host
    const port = this.getPort(number)
    if (port.latest?.node !== id && port.latest?.isBound()) port.isAmbiguous = true
    port.latest = { node: id, isBound: () => host.incarnation === incarnation && isOpen() }
    port.binders.add(id)
    this.noteUnreachedServer(number, port)
  }

  /** Whether traffic to this port of localhost must first wait for `bindingWait`. */
  awaitsBinding(number: number): boolean {
    return this.isShared && this.getPort(number).latest === undefined
  }

  /** Returns the node that gets a caller's traffic to a port of localhost; by default, the caller. */
  selectRecipient(number: number, caller: NodeId): NodeId {
    const port = this.getPort(number)
    if (this.isShared && port.latest && !port.isAmbiguous) return port.latest.node
    port.refused.add(caller)
    this.noteUnreachedServer(number, port)
    return caller
  }

  private getPort(number: number): Port {
    return getOrCreate(
      this.ports,
      number,
      (): Port => ({ binders: new Set(), refused: new Set(), isAmbiguous: false }),
    )
  }

  /** The refusal may come before the binding, if the caller started first. */
  private noteUnreachedServer(number: number, port: Port): void {
    const { binders, refused, latest, isAmbiguous } = port
    const caller = [...refused].find((node) => !binders.has(node))
    if (caller === undefined || latest === undefined || (this.isShared && !isAmbiguous)) return
    const refusal = `${caller} found nothing on ${this.protocol} port ${number} of its localhost`
    const message = isAmbiguous
      ? `${refusal}, and several other nodes bind that port. To reach one, use its name as the host, as in ${latest.node}:${number}. The option network.sharedLocalhost routes only a port that one node binds.`
      : `${refusal}, but ${latest.node} binds that port. Each node has its own localhost. To let nodes call each other there, add the option network: { sharedLocalhost: true }.`
    this.missedPortNote = message
    emitDiagnostic({ code: 'unshared-localhost', subject: this.protocol, message })
  }
}

const ownersByRun = new WeakMap<object, Record<TransportProtocol, PortOwners>>()

/** Returns the run's latest note on traffic to localhost that has missed a port of another node. */
export function findMissedPortNote({ environment }: NodeInstance): string | undefined {
  const owners = ownersByRun.get(environment)
  return owners?.TCP.missedPortNote ?? owners?.UDP.missedPortNote
}

export function getPortOwners(host: NodeInstance, protocol: TransportProtocol): PortOwners {
  return getOrCreate(ownersByRun, host.environment, () => ({
    TCP: new PortOwners('TCP', sharesLocalhost(host)),
    UDP: new PortOwners('UDP', sharesLocalhost(host)),
  }))[protocol]
}
