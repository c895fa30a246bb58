/** A binary min-heap, ordered by `isBefore`. */
export class PriorityQueue<Item> {
  private readonly isBefore: (a: Item, b: Item) => boolean
  private readonly heap: Item[] = []

  constructor(isBefore: (a: Item, b: Item) => boolean) {
    this.isBefore = isBefore
  }

  push(item: Item): void {
    const heap = this.heap
    let index = heap.length
    while (index > 0) {
      const parent = (index - 1) >>> 1
      if (!this.isBefore(item, heap[parent]!)) break
      heap[index] = heap[parent]!
      index = parent
    }
    heap[index] = item
  }

  pop(): Item | undefined {
    const heap = this.heap
    const top = heap[0]
    const last = heap.pop()
    if (last === undefined || heap.length === 0) return top
    let index = 0
    for (;;) {
      let child = 2 * index + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && this.isBefore(heap[child + 1]!, heap[child]!)) child++
      if (!this.isBefore(heap[child]!, last)) break
      heap[index] = heap[child]!
      index = child
    }
    heap[index] = last
    return top
  }
}
