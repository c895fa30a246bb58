// The workload of rough runs. It overwrites and deletes keys, so that logs grow while the data stays
// small. A later write would hide a loss, so each episode also reads the keys back.

import { Random } from '../../../../simulator/kernel/random.ts'
import type { Client } from './client.ts'
import type { Cluster } from './cluster.ts'
import { hasEnded, isAcknowledged, isOpenWrite, type Request } from './request.ts'
import type { RunSettings } from './settings.ts'
import type { RequestKind, Role, UpdateStep } from './steps.ts'

const kinds: readonly RequestKind[] = ['put', 'put', 'put', 'put', 'cas', 'delete', 'delete']

/** Concurrent writes let a store batch them. */
const batchSizes = [1, 1, 2, 4]

/** Until a run has so many keys, a write is likely to add one. */
const keysMin = 6

/** After so many batches, on average, another server gets the writes. */
const batchesPerServer = 5

/** A step gives up once each of its servers, and then so many more, have failed in a row. */
const extraAttempts = 2

/** Old keys show the loss of a snapshot. */
const oldKeysPerRead = 3

export class Updates {
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly settings: RunSettings
  /** The number of requests before the latest `readBack`. */
  private checkedCount = 0
  /** The keys of the latest batch, whose writes a fault may have interrupted. */
  private latestKeys: string[] = []

  constructor(client: Client, cluster: Cluster, settings: RunSettings) {
    this.client = client
    this.cluster = cluster
    this.settings = settings
  }

  /**
   * @param pause The time before each write, in µs.
   * @param isCancelled Is evaluated as the condition of `Client.waitUntil` is.
   */
  async make(
    { to, count, seed }: Omit<UpdateStep, 'type'>,
    pause = 0,
    isCancelled = () => false,
  ): Promise<void> {
    const { client } = this
    const random = new Random(`updates/${seed}`)
    const servers = this.cluster.select(to)
    if (servers.length === 0) return
    let index = Math.max(0, servers.indexOf(this.findLatestWriter()))
    for (let left = count, failures = 0; left > 0 && failures < servers.length + extraAttempts;) {
      const server = servers[index % servers.length]!
      // A refused write leaves its outcome open, which would excuse a later loss of its key.
      const isProbe = server !== this.findLatestWriter()
      const length = isProbe ? 1 : Math.min(left, random.pick(batchSizes))
      if (pause > 0) await client.waitUntil(isCancelled, length * pause)
      if (isCancelled()) return
      const batch = Array.from({ length }, () =>
        isProbe
          ? client.send('put', server, client.chooseKey('fresh'))
          : this.sendUpdate(random, server),
      )
      this.latestKeys = batch.map(({ key }) => key)
      await client.waitUntil(() => isCancelled() || batch.every(hasEnded), this.settings.timeout)
      const returnedCount = batch.filter(({ returned }) => returned).length
      left -= returnedCount
      failures = returnedCount > 0 ? 0 : failures + 1
      if (failures > 0 || random.chance(1, batchesPerServer)) index++
    }
  }

  async readBack(roles: readonly Role[]): Promise<void> {
    const { client } = this
    const { timeout } = this.settings
    const written = this.listWrittenKeys()
    const changed = new Set(
      client.requests
        .slice(this.checkedCount)
        .flatMap(({ kind, key }) => (kind === 'get' ? [] : key)),
    )
    const selected = written.filter((key, index) => index < oldKeysPerRead || changed.has(key))
    const [probeKey, ...keys] = new Set([...selected, ...this.latestKeys])
    if (probeKey === undefined) return
    for (const server of roles.flatMap((role) => this.cluster.select([role]))) {
      const probe = client.send('get', server, probeKey)
      await client.waitUntil(() => hasEnded(probe), timeout)
      if (probe.returned === undefined) continue
      this.checkedCount = client.requests.length
      const reads = keys.map((key) => client.send('get', server, key))
      return client.waitUntil(() => reads.every(hasEnded), timeout)
    }
  }

  private sendUpdate(random: Random, server: string): Request {
    const { client } = this
    const keys = this.listOverwritableKeys()
    const key = keys[random.int(0, Math.max(keysMin, keys.length))] ?? client.chooseKey('fresh')
    return client.send(random.pick(kinds), server, key)
  }

  listOverwritableKeys(): string[] {
    return this.listWrittenKeys().filter((key) => this.isOverwritable(key))
  }

  /** At the weaker levels, a write that is still spreading may rightly win over a later one. */
  isOverwritable(key: string): boolean {
    return (
      this.settings.consistency === 'linearizable' ||
      !this.client.requestsByKey.get(key)!.some(isOpenWrite)
    )
  }

  listWrittenKeys(): string[] {
    return [...this.client.requestsByKey].flatMap(([key, requests]) =>
      requests.some(isAcknowledged) ? key : [],
    )
  }

  findLatestWriter(): string {
    return this.client.requests.findLast(isAcknowledged)?.server ?? ''
  }
}
