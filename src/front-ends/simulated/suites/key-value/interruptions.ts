// Stops a server at a change of its files. The kind of a change is its operation and file, together
// with those of the change before it: a write of the log differs from one that follows a snapshot.
// A torn write damages only its own file, so its kind is that file. Each step counts the kinds from
// its own start, so it keeps its meaning if shrinking removes others.

import { atDiskChange } from '../../../../simulator/faults/call-fault.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { SimulatedEnvironment } from '../../../../simulator/simulation/loop/simulated-environment.ts'
import { countTornBytes } from '../../../../simulator/storage/torn-write.ts'
import { type DiskChange, nameDiskChange } from '../../../../simulator/trace/calls/names.ts'
import type { Client } from './client.ts'
import type { Cluster } from './cluster.ts'
import type { RunSettings } from './settings.ts'
import { type InterruptStep, toMicros } from './steps.ts'
import type { Updates } from './updates.ts'

/** In a row. One step may miss because no snapshot was due, or only the leader has that change. */
const missesMax = 2

const verbs: Readonly<Record<DiskChange, string>> = {
  create: 'creates',
  write: 'writes to',
  'write chunk': 'writes more to',
  truncate: 'truncates',
  rename: 'renames',
  remove: 'removes',
}

interface Hit {
  /** When the server is to be stopped, in µs. Its process has already ended. */
  readonly at: Micros
  readonly point: string
}

export class Interruptions {
  /** How servers have been stopped so far. */
  readonly tried = new Set<InterruptStep['by']>()
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly updates: Updates
  private readonly settings: RunSettings
  private missCount = 0
  private hit: Hit | undefined

  constructor(client: Client, cluster: Cluster, updates: Updates, settings: RunSettings) {
    this.client = client
    this.cluster = cluster
    this.updates = updates
    this.settings = settings
  }

  /** Whether the store seems to have no further kinds of change, at which later steps would aim. */
  get isExhausted(): boolean {
    return this.missCount >= missesMax
  }

  async execute(step: InterruptStep): Promise<void> {
    const { client, cluster } = this
    const { timeout, tolerates } = this.settings
    const [victim] = cluster.selectCrashTargets([step.node])
    if (victim === undefined || (step.by === 'tear' && tolerates.powerLoss === false)) return
    const duration = toMicros(step.lasts, timeout)
    const end = client.now + duration
    const isHit = () => this.hit !== undefined
    const disarm = this.arm(victim, step)
    await cluster.restart([victim])
    await this.updates.make(step, duration / (step.count + 1), isHit)
    await client.waitUntil(isHit, end - client.now)
    disarm()
    const { hit } = this
    this.hit = undefined
    // A step that skips nothing may only prepare another.
    if (step.skips > 0) this.missCount = hit ? 0 : this.missCount + 1
    if (hit === undefined) return
    this.tried.add(step.by)
    await client.sleep(hit.at - client.now)
    const type = toStopType(step.by)
    const how = { type, ...(step.by === 'crash' && { losesUnsynced: true as const }) } as const
    await cluster.stop([victim], how, hit.point)
  }

  /** Returns the function that disarms it. */
  private arm(victim: string, { by, skips }: InterruptStep): () => void {
    const environment = this.client.node.instance.environment as SimulatedEnvironment
    const tracker = environment.diskChanges
    const kinds = new Set<string>()
    let previous = ''
    environment.diskChanges = {
      onDiskChange: (instance, change, path, extent) => {
        const planned = tracker?.onDiskChange(instance, change, path, extent) ?? null
        if (planned !== null || instance.id !== victim || this.hit !== undefined) return planned
        // Segments and snapshots are numbered.
        const name = nameDiskChange(change, path).replace(/\d+/g, '#')
        if (by !== 'tear') kinds.add(`${previous}, ${name}`)
        else if (extent && countTornBytes('crash', extent) > 0) kinds.add(name)
        previous = name
        if (kinds.size <= skips) return null
        const file = path.slice(path.lastIndexOf('/') + 1)
        this.hit = {
          // What the process has already sent must still leave.
          at: Math.max(environment.now, instance.busyUntil) + 1,
          point: `${by === 'tear' ? 'while' : 'just before'} it ${verbs[change]} ${file}`,
        }
        this.cluster.control.setTimer(environment.now, () => this.client.notify())
        const action = { type: toStopType(by), node: victim }
        const tears = by === 'tear' ? 'middle' : undefined
        return atDiskChange({ from: victim, to: victim, name, nth: 1 }, action, tears).fault
      },
    }
    return () => {
      environment.diskChanges = tracker
    }
  }
}

function toStopType(by: InterruptStep['by']): 'kill' | 'crash' {
  return by === 'kill' ? 'kill' : 'crash'
}
