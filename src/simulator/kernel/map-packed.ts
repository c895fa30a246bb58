/**
 * Like `items.map(transform)`, but always returns a packed array. V8's optimized `map` returns
 * holey arrays and its unoptimized one does not; mixing the two in long-lived arrays deoptimizes
 * their readers.
 */
export function mapPacked<Item, Result>(
  items: readonly Item[],
  transform: (item: Item, index: number) => Result,
): Result[] {
  const results: Result[] = []
  for (let index = 0; index < items.length; index++) results.push(transform(items[index]!, index))
  return results
}
