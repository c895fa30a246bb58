import type { NodeKind } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { formatValue } from '../../simulator/options/messages.ts'

/**
 * Returns a protocol's kinds of node, each replaced by its variant if one is given.
 * @throws UsageError for a variant of another kind, or for two of the same kind.
 */
export function selectVariants<const Kinds extends readonly NodeKind<unknown>[]>(
  where: string,
  shipped: Kinds,
  variants: readonly NodeKind<unknown>[],
): Kinds {
  const selected = [...shipped]
  for (const variant of variants) {
    const kind = typeof variant === 'function' ? (variant as NodeKind<unknown>).kind : undefined
    const index = shipped.findIndex((base) => base.kind === kind)
    is.ensure(
      index >= 0,
      `Expected ${where} to get a variant of ${shipped.map((base) => `'${base.kind}'`).join(' or ')}, got ${kind ? `'${kind}'` : formatValue(variant)}; pass the result of defineVariant, without calling it.`,
    )
    is.ensure(
      selected[index] === shipped[index],
      `Expected ${where} to get one variant of '${kind}', got two; to combine them, derive one from the other.`,
    )
    selected[index] = variant
  }
  return selected as readonly unknown[] as Kinds
}
