// The workload around changes of membership. A change moves only some keys, and the suite cannot
// tell which, so these steps cover all of them, and spread them over the servers.

import { Random } from '../../../../../simulator/kernel/random.ts'
import type { Client, Wait } from '../client.ts'
import type { Cluster } from '../cluster.ts'
import { hasEnded, type Request } from '../request.ts'
import type { RunSettings } from '../settings.ts'
import { type Role, toMicros } from '../steps.ts'
import type { Updates } from '../updates.ts'

/** In timeouts: the first pauses between the batches of a background load. */
const pauseMin = 1 / 30

/** Later pauses are this fraction of the time so far, since a change may take any time. */
const pauseFraction = 1 / 3

export class KeySweeps {
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly updates: Updates
  private readonly settings: RunSettings
  private readonly missedKeys = new Map<Role, readonly string[]>()
  /** Lets each step begin at another server. */
  private rotation = 0

  constructor(client: Client, cluster: Cluster, updates: Updates, settings: RunSettings) {
    this.client = client
    this.cluster = cluster
    this.updates = updates
    this.settings = settings
  }

  fill(roles: readonly Role[], count: number, missedBy?: Role): Promise<void> {
    const { client } = this
    const keys = Array.from({ length: count }, () => client.chooseKey('fresh'))
    if (missedBy) this.missedKeys.set(missedBy, keys)
    return this.spread(keys, roles, (server, key) => client.send('put', server, key))
  }

  readAll(roles: readonly Role[], missedBy?: Role): Promise<void> {
    const keys = missedBy ? (this.missedKeys.get(missedBy) ?? []) : this.updates.listWrittenKeys()
    return this.spread(keys, roles, (server, key) => this.client.send('get', server, key))
  }

  /** Deletes every second key that has a value, and writes the others. */
  async rewriteAll(roles: readonly Role[]): Promise<void> {
    const keys = this.updates.listOverwritableKeys()
    // The weaker levels notice a lost overwrite only if its server has returned the old value.
    if (this.settings.consistency !== 'linearizable') {
      await this.readAll(roles)
      await this.client.sleep(this.scale(pauseMin))
      this.rotation--
    }
    const deleted = keys
      .filter((key) => this.client.hasValue(key))
      .filter((_, index) => index % 2 === 0)
    await this.spread(keys, roles, (server, key) =>
      this.client.send(deleted.includes(key) ? 'delete' : 'put', server, key),
    )
  }

  /**
   * Returns a way to wait that keeps sending requests. Each batch reads two keys, and changes one
   * that the batch before it has read. The other stays, because a write could hide its loss.
   */
  createLoad(roles: readonly Role[], seed: number): Wait {
    const { client } = this
    const random = new Random(`load/${seed}`)
    const keys = random.shuffle(this.updates.listWrittenKeys())
    const startedAt = client.now
    let dueAt = startedAt
    let position = 0
    let latestRead: Request | undefined
    const sendBatch = () => {
      const servers = this.cluster.select(roles)
      if (servers.length === 0 || keys.length === 0) return
      // In many stores, only one server accepts requests.
      const writer = this.updates.findLatestWriter()
      const pickServer = () =>
        servers.includes(writer) && random.chance(1, 3) ? writer : random.pick(servers)
      const read = () => client.send('get', pickServer(), keys[position++ % keys.length]!)
      if (latestRead && this.updates.isOverwritable(latestRead.key))
        client.send(random.pick(['put', 'put', 'delete']), latestRead.server, latestRead.key)
      if (random.chance(1, 2)) client.send('put', pickServer(), client.chooseKey('fresh'))
      read()
      latestRead = read()
    }
    return async (condition, limit) => {
      const end = client.now + limit
      while (!condition() && client.now < end) {
        if (client.now >= dueAt) {
          sendBatch()
          const pause = Math.max(this.scale(pauseMin), (client.now - startedAt) * pauseFraction)
          dueAt = client.now + pause
        }
        await client.waitUntil(condition, Math.min(dueAt, end) - client.now)
      }
    }
  }

  /** Sends each key's request to one server, and to the next one if it does not return. */
  private async spread(
    keys: readonly string[],
    roles: readonly Role[],
    send: (server: string, key: string) => Request,
  ): Promise<void> {
    const servers = this.cluster.select(roles)
    const offset = this.rotation++
    let left = [...keys.entries()]
    for (let round = 0; round < servers.length && left.length > 0; round++) {
      const sent = left.map(([index, key]) =>
        send(servers[(index + offset + round) % servers.length]!, key),
      )
      await this.client.waitUntil(() => sent.every(hasEnded), this.settings.timeout)
      left = left.filter((_, index) => sent[index]!.returned === undefined)
    }
  }

  private scale(timeouts: number): number {
    return toMicros(timeouts, this.settings.timeout)
  }
}
