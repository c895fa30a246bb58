import { getOrCreate } from '../../../simulator/data/collections.ts'
import { createViolation, type Model } from './model.ts'

/**
 * A replicated collection. Items are unique, and are removed only by a replica that holds them, so
 * add-wins, remove-wins and last-writer-wins designs must all reach the same contents.
 */
export class SyncModel implements Model {
  private readonly submitted = new Set<string>()
  /** Acknowledged, and with no removal requested. */
  private readonly required = new Set<string>()
  private readonly removalRequested = new Set<string>()
  private readonly removed = new Set<string>()
  /** By node, since its start: the items that it has held, and the removed ones that it then lacked. */
  private readonly views = new Map<string, { held: Set<string>; dropped: Set<string> }>()
  private readonly isOrdered: boolean

  constructor(isOrdered: boolean) {
    this.isOrdered = isOrdered
  }

  has(item: string): boolean {
    return this.submitted.has(item)
  }

  submit(item: string): () => void {
    this.submitted.add(item)
    return () => this.removalRequested.has(item) || this.required.add(item)
  }

  remove(item: string): () => void {
    this.removalRequested.add(item)
    this.required.delete(item)
    return () => this.removed.add(item)
  }

  restart(node: string): void {
    this.views.delete(node)
  }

  observe(node: string, items: readonly string[]): void {
    const view = getOrCreate(this.views, node, () => ({
      held: new Set<string>(),
      dropped: new Set<string>(),
    }))
    const current = new Set<string>()
    for (const item of items) {
      if (current.has(item))
        throw createViolation('no update is applied twice', `${node} has ${item} twice.`)
      if (view.dropped.has(item))
        throw createViolation(
          'a removed item does not return',
          `${node} had dropped ${item}, and has it again.`,
        )
      current.add(item)
      view.held.add(item)
    }
    for (const item of this.removed)
      if (view.held.has(item) && !current.has(item)) view.dropped.add(item)
  }

  checkEnd(reads: ReadonlyMap<string, readonly string[]>): Error | null {
    for (const [node, items] of reads) {
      const lost = [...this.required].find((item) => !items.includes(item))
      if (lost !== undefined)
        return createViolation(
          'no acknowledged update is lost',
          `${node} lacks ${lost}, which was acknowledged.`,
        )
      const kept = items.find((item) => this.removed.has(item))
      if (kept !== undefined)
        return createViolation(
          'a removed item does not return',
          `${node} has ${kept}, whose removal was acknowledged.`,
        )
    }
    const [first, ...others] = [...reads].map(([node, items]) => ({
      node,
      text: (this.isOrdered ? items : items.toSorted()).join(', '),
    }))
    const other = others.find(({ text }) => text !== first!.text)
    return other === undefined
      ? null
      : createViolation(
          'replicas converge',
          `${first!.node} has [${first!.text}], but ${other.node} has [${other.text}].`,
        )
  }
}
