// Keeps the module state of grpc-js from joining nodes and runs, unless it is in a bundle.
//
// It keeps the connections of all clients in one pool, unless a client has the option
// `grpc.use_local_subchannel_pool`. A session refuses a node that does not own it. But a connection
// that a run has left connecting, or waiting to retry, calls nothing that could be refused, and a
// later run would wait for it for ever. So each node gets a pool of its own.

import { dirname, join } from 'node:path'
import { fromKeys, getOrCreate } from '../../../simulator/data/collections.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'
import { testRunner } from '../run/test-runner.ts'

interface SubchannelPool {
  getOrCreateSubchannel(...args: unknown[]): unknown
  unrefUnusedSubchannels(): void
}

interface PoolModule {
  getSubchannelPool(isGlobal: boolean): SubchannelPool
}

interface ChannelzModule {
  unregisterChannelzRef(entry: unknown): void
}

const channelzKinds = ['Channel', 'Subchannel', 'Server', 'Socket']

const isolatedModules = new WeakSet<PoolModule>()

let hasFoundPackage = false

/** Covers a package that the running test has only just loaded. */
export function isolateGrpcStateOnce(): void {
  if (!hasFoundPackage) isolateGrpcState()
}

/** Covers each copy of the package that has been loaded so far. */
export function isolateGrpcState(): void {
  const cache = testRunner.getModuleCache()
  hasFoundPackage = false
  for (const path in cache) {
    const pools = path.endsWith('subchannel-pool.js') ? cache[path]?.exports : undefined
    if (pools?.getSubchannelPool === undefined) continue
    hasFoundPackage = true
    if (isolatedModules.has(pools)) continue
    isolatedModules.add(pools)
    separatePools(pools)
    const channelz = cache[join(dirname(path), 'channelz.js')]?.exports
    if (channelz?.unregisterChannelzRef !== undefined) unregisterAfterRuns(channelz)
  }
}

function separatePools({ getSubchannelPool }: PoolModule): void {
  const pools = new WeakMap<Incarnation, SubchannelPool>()
  const getPool = (node: Incarnation) => getOrCreate(pools, node, () => getSubchannelPool(false))
  wrapFunctions(getSubchannelPool(true), 'grpc.', {
    getOrCreateSubchannel: (node, args: unknown[]) => getPool(node).getOrCreateSubchannel(...args),
    unrefUnusedSubchannels: (node) => getPool(node).unrefUnusedSubchannels(),
  })
}

/** Channelz lists the clients and servers that are not closed, and so would keep runs in memory. */
function unregisterAfterRuns(channelz: ChannelzModule): void {
  const register: VirtualFunction = ({ run }, _args, callOriginal) => {
    const entry = callOriginal()
    run.cleanups.push(() => channelz.unregisterChannelzRef(entry))
    return entry
  }
  const names = channelzKinds.map((kind) => `registerChannelz${kind}`)
  wrapFunctions(
    channelz,
    'grpc.',
    fromKeys(names, () => register),
  )
}
