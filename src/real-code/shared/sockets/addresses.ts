// Maps between the IDs of simulated nodes, host names and IP addresses.

import { isIP } from 'node:net'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import { createCodedError } from '../system-error.ts'

export const loopback = '127.0.0.1'

/** Returns a node's IP address. Nodes are numbered from 10.0.0.1 in the run's order. */
export function getNodeAddress({ environment }: NodeInstance, node: NodeId): string {
  const number = environment.nodes.indexOf(node) + 1
  return `10.0.${number >> 8}.${number & 255}`
}

function describeInterface(address: string, netmask: string, bits: number): object[] {
  return [
    {
      address,
      netmask,
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal: address === loopback,
      cidr: `${address}/${bits}`,
    },
  ]
}

/** Returns a node's `os.networkInterfaces()`. */
export function listInterfaces(host: NodeInstance): object {
  return {
    lo: describeInterface(loopback, '255.0.0.0', 8),
    eth0: describeInterface(getNodeAddress(host, host.id), '255.255.0.0', 16),
  }
}

/** Resolves a host name to an address; `null` if it is unknown. */
export function resolveHostname(host: NodeInstance, name: string): string | null {
  if (name === 'localhost' || name === '') return loopback
  // URLs lower-case their host names.
  const node = host.environment.nodes.find((id) => id.toLowerCase() === name.toLowerCase())
  if (node !== undefined) return getNodeAddress(host, node)
  return isIP(name) === 0 ? null : name
}

/**
 * Returns what `dns.lookup` finds for a name that has resolved to `address`. Of all names, only
 * `localhost` has an IPv6 address.
 * @param options the options of `dns.lookup`, or only the family
 */
export function selectFamily(name: string, address: string, options: unknown): string | null {
  const family = Object(options).family ?? options
  if ((family !== 6 && family !== 'IPv6') || isIP(name) !== 0) return address
  return address === loopback ? '::1' : null
}

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1'
}

/** Whether a connection to this address stays on the caller's machine. */
export function isLocalhost(address: string): boolean {
  return isLoopback(address) || address === '0.0.0.0' || address === '::'
}

/** Removes the brackets in which a URL has an IPv6 address. */
export function removeBrackets(hostname: string): string {
  return hostname.startsWith('[') && hostname.endsWith(']') ? hostname.slice(1, -1) : hostname
}

export function findNodeByAddress(host: NodeInstance, address: string): NodeId | undefined {
  const { id, environment } = host
  if (isLocalhost(address)) return id
  const [, high, low] = /^10\.0\.(\d+)\.(\d+)$/.exec(address) ?? []
  return environment.nodes[Number(high) * 256 + Number(low) - 1]
}

export function parsePort(value: unknown): number {
  const port = String(value).trim() === '' ? Number.NaN : Number(value)
  if (Number.isInteger(port) && port >= 0 && port < 65_536) return port
  throw createCodedError(
    'ERR_SOCKET_BAD_PORT',
    `Port should be >= 0 and < 65536. Received ${value}.`,
    RangeError,
  )
}
