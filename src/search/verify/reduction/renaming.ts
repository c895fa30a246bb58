import { getOrCreate } from '../../../simulator/data/collections.ts'
import { mapStrings } from '../../../simulator/data/map-strings.ts'
import type { NodeId } from '../../../simulator/node/context.ts'

/**
 * A permutation of node names. It applies to whole-word occurrences in both keys and string values.
 */
export class Renaming {
  /** Maps each node index to its image. */
  readonly to: readonly number[]
  private readonly names: ReadonlyMap<string, string>
  private readonly namePattern: RegExp
  private readonly renamedTexts = new Map<string, string>()

  constructor(to: readonly number[], ids: readonly NodeId[]) {
    this.to = to
    this.names = new Map(to.map((target, node) => [ids[node]!, ids[target]!]))
    const escaped = ids.map((id) => id.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
    // Longer names first, so that n10 is not read as n1.
    const alternatives = escaped.sort((a, b) => b.length - a.length).join('|')
    this.namePattern = new RegExp(`(?<![A-Za-z0-9_])(?:${alternatives})(?![A-Za-z0-9_])`, 'g')
  }

  /** A renamed copy. It keeps the order of keys, entries and members, and shared references. */
  apply<Value>(value: Value): Value {
    return mapStrings(value, (text) =>
      getOrCreate(this.renamedTexts, text, () =>
        text.replace(this.namePattern, (name) => this.names.get(name)!),
      ),
    )
  }
}

/** Lists all permutations of the nodes within each group, except the identity. */
export function listPermutations(
  groups: readonly (readonly NodeId[])[],
  ids: readonly NodeId[],
): readonly (readonly number[])[] {
  let all: (readonly number[])[] = [ids.map((_, node) => node)]
  for (const group of groups) {
    const members = group.map((id) => ids.indexOf(id))
    all = all.flatMap((permutation) =>
      permute(members).map((order) => {
        const permuted = [...permutation]
        for (const [index, member] of members.entries()) permuted[member] = order[index]!
        return permuted
      }),
    )
  }
  return all.slice(1)
}

/** Lists all permutations of the items, the identity first. */
function permute(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length === 0) return [[]]
  return items.flatMap((first, index) =>
    permute(items.filter((_, other) => other !== index)).map((rest) => [first, ...rest]),
  )
}
