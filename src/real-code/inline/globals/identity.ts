// Gives each node its own host name, addresses and process id, and an idle machine with one core.
// Libraries announce these to peers, so the real ones would make all nodes equal and all runs differ.

import os from 'node:os'
import { machine } from '../../shared/machine.ts'
import { listInterfaces } from '../../shared/sockets/addresses.ts'
import { wrapFunctions, wrapGetter } from '../node/wrappers.ts'

/** Above Linux's limit, so that a node's id is never that of a real process. */
const pidMin = 2 ** 22

export function wrapIdentity(): void {
  wrapFunctions(os, 'os.', {
    ...machine,
    // Libraries divide by the time between two samples, so it must advance.
    cpus: () => machine.cpus(Math.floor(performance.now())),
    hostname: (node) => node.name,
    networkInterfaces: (node) => listInterfaces(node.instance),
  })
  const cpuUsage = () => ({ user: 0, system: 0 })
  wrapFunctions(process, 'process.', { cpuUsage, threadCpuUsage: cpuUsage })
  wrapGetter(globalThis.Navigator?.prototype ?? {}, 'hardwareConcurrency', () => 1)
  let { value } = Object.getOwnPropertyDescriptor(process, 'pid')!
  if (value !== undefined)
    Object.defineProperty(process, 'pid', { get: () => value, set: (pid) => (value = pid) })
  wrapGetter(process, 'pid', ({ instance: { id, incarnation, environment } }) => {
    const { nodes } = environment
    return pidMin + incarnation * nodes.length + nodes.indexOf(id)
  })
}
