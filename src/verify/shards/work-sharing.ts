import type { Frontier } from '../order/frontier.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { type Definitions, IdExporter, IdImporter } from './portable-states.ts'

/**
 * Queued states that one shard (one thread's part of the search) hands over to another, as plain
 * data.
 */
export interface WorkBatch {
  readonly from: number
  /** The values of the sender's ids that the receiver has not seen before. */
  readonly definitions: Definitions
  /** The states, in `Frontier`'s record format. */
  readonly records: Int32Array
}

/** Packs and unpacks work batches, with one id translation per peer shard. */
export class WorkSharing {
  private readonly system: TransitionSystem
  private readonly exporters: IdExporter[] = []
  private readonly importers: IdImporter[] = []

  constructor(system: TransitionSystem) {
    this.system = system
  }

  pack(records: Int32Array, from: number, to: number): WorkBatch {
    const exporter = (this.exporters[to] ??= new IdExporter(this.system))
    return { from, definitions: exporter.exportDefinitions([records]), records }
  }

  unpack({ from, definitions, records }: WorkBatch, into: Frontier): void {
    const importer = (this.importers[from] ??= new IdImporter(this.system))
    importer.importDefinitions(definitions)
    importer.importRecords(records, into)
  }
}
