/**
 * Returns a 1-minimal failing subsequence of `items`, by delta debugging on complements only
 * (Zeller & Hildebrandt, "Simplifying and isolating failure-inducing input", 2002). `fails` is
 * never called with the full list. If `stop` returns true, the best result so far is returned.
 * @param chunkSize The number of items to remove at first.
 */
export function minimize<Item>(
  items: readonly Item[],
  fails: (subset: readonly Item[]) => boolean,
  stop: () => boolean,
  chunkSize = Math.ceil(items.length / 2),
): readonly Item[] {
  if (items.length === 0 || fails([])) return []
  let kept = items
  let itemsTriedSinceRemoval = 0
  let start = 0
  while (!stop()) {
    if (start >= kept.length) start = 0
    const rest = [...kept.slice(0, start), ...kept.slice(start + chunkSize)]
    if (rest.length > 0 && rest.length < kept.length && fails(rest)) {
      kept = rest
      itemsTriedSinceRemoval = 0
      chunkSize = Math.min(chunkSize, Math.max(1, Math.ceil(kept.length / 2)))
      continue
    }
    start += chunkSize
    itemsTriedSinceRemoval += chunkSize
    if (itemsTriedSinceRemoval < kept.length) continue
    if (chunkSize === 1) break
    chunkSize = Math.ceil(chunkSize / 2)
    itemsTriedSinceRemoval = 0
    start = 0
  }
  return kept
}
