// Finds the transfers that could have arrived before a given one, and might then have changed the
// result. They are indexed by recipient, key and site, so neither the result of a query nor its cost
// depends on how many unrelated calls lie between the two.

import { getOrCreate, partitionPoint, sortBy } from '../../simulator/data/collections.ts'
import type { Transfer } from './transfers.ts'

/** Further transfers of one site are reached from the run in which these have overtaken. */
const rivalsPerSite = 2
/** If more sites touch one key, each query takes another part of them. */
const sitesMax = 16
/** Bounds the work of `seemsOrdered`, whose result is only a priority. */
const visitsMax = 32

/** Transfers in the order of arrival. */
class ArrivalList {
  readonly transfers: Transfer[] = []
  /** For each transfer, the position of the next one to which it does not lead. */
  private readonly skips: number[] = []
  /** The positions that have no such transfer yet. Each leads to the next. */
  private readonly open: number[] = []

  add(transfer: Transfer): void {
    const { transfers, skips, open } = this
    while (open.length > 0 && !transfers[open.at(-1)!]!.leadsTo(transfer))
      skips[open.pop()!] = transfers.length
    open.push(transfers.length)
    skips.push(Infinity)
    transfers.push(transfer)
  }

  /** Lists the first transfers that arrive after `first`, and are not among its effects. */
  listConcurrent(first: Transfer, count: number): Transfer[] {
    const { transfers, skips } = this
    const found: Transfer[] = []
    let position = partitionPoint(transfers, ({ arrival }) => arrival <= first.arrival)
    while (position < transfers.length && found.length < count)
      if (first.leadsTo(transfers[position]!)) position = skips[position]!
      else found.push(transfers[position++]!)
    return found
  }
}

/** The transfers that are filed under one term of the index. */
class Posting {
  private readonly bySite = new Map<number, ArrivalList>()
  private readonly lists: ArrivalList[] = []
  latestWrite: Transfer | undefined

  add(transfer: Transfer): void {
    const list = getOrCreate(this.bySite, transfer.site, () => new ArrivalList())
    if (list.transfers.length === 0) this.lists.push(list)
    list.add(transfer)
    if (transfer.phase === 'request' && !transfer.isRead) this.latestWrite = transfer
  }

  listConcurrent(first: Transfer): Transfer[] {
    const { lists } = this
    const found: Transfer[] = []
    for (let index = 0; index < Math.min(lists.length, sitesMax); index++) {
      const list = lists[(first.arrival * sitesMax + index) % lists.length]!
      found.push(...list.listConcurrent(first, rivalsPerSite))
    }
    return found
  }
}

export class ConflictIndex {
  private readonly postings = new Map<string, Posting>()
  private readonly byRecipient = new Map<string, ArrivalList>()
  /** The postings with the transfers whose keys overlap those of each transfer. */
  private readonly related = new Map<Transfer, Posting[]>()
  /** The writes whose effects each request may have seen. */
  private readonly precedingWrites = new Map<Transfer, Transfer[]>()

  /** @param arrived In the order of arrival. */
  constructor(arrived: readonly Transfer[]) {
    for (const transfer of arrived) {
      const { recipient, phase, keys } = transfer
      const getPosting = (term: string) =>
        getOrCreate(this.postings, `${recipient} ${phase} ${term}`, () => new Posting())
      const related = listQueryTerms(keys).map(getPosting)
      this.related.set(transfer, related)
      this.precedingWrites.set(
        transfer,
        related.map(({ latestWrite }) => latestWrite).filter((write) => write !== undefined),
      )
      for (const term of listIndexTerms(keys)) getPosting(term).add(transfer)
      getOrCreate(this.byRecipient, recipient, () => new ArrivalList()).add(transfer)
    }
  }

  /**
   * Lists later transfers to the same node that `first` does not cause: the next of each site whose
   * keys overlap its own, and the very next whatever their keys.
   */
  listRivals(first: Transfer): Transfer[] {
    const rivals = this.byRecipient.get(first.recipient)!.listConcurrent(first, rivalsPerSite)
    if (rivals.length === 0) return rivals
    for (const posting of this.related.get(first)!) rivals.push(...posting.listConcurrent(first))
    return sortBy(new Set(rivals), ({ arrival }) => arrival)
  }

  /** Whether the task of `second` has seen a write that follows `first`, such as a lock's release. */
  seemsOrdered(first: Transfer, second: Transfer): boolean {
    const visited = new Set([second.cause])
    for (const transfer of visited) {
      if (transfer === undefined || (!transfer.isLost && transfer.arrival < first.arrival)) continue
      if (first.leadsTo(transfer)) return true
      if (visited.size > visitsMax) break
      for (const write of this.precedingWrites.get(transfer) ?? []) visited.add(write)
      visited.add(transfer.cause)
    }
    return false
  }
}

/** Whether two requests touch the same data, and one of them changes it. */
export function areInConflict(a: Transfer, b: Transfer): boolean {
  if (a.recipient !== b.recipient || a.phase === 'reply' || b.phase === 'reply') return false
  return !(a.isRead && b.isRead) && haveCommonKey(a, b)
}

export function haveCommonKey(a: Transfer, b: Transfer): boolean {
  const touches = ({ keys }: Transfer, other: Transfer) =>
    keys.length === 0 || other.keys.includes(keys[0]!)
  return touches(a, b) || touches(b, a)
}

function listIndexTerms([main, ...others]: readonly string[]): string[] {
  return main === undefined
    ? ['all', 'keyless']
    : ['all', `main ${main}`, ...others.map((key) => `other ${key}`)]
}

/** These find the keys that `haveCommonKey` accepts. */
function listQueryTerms(keys: readonly string[]): string[] {
  return keys.length === 0
    ? ['all']
    : ['keyless', `other ${keys[0]}`, ...keys.map((key) => `main ${key}`)]
}
