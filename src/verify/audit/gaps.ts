/**
 * For each way in which a model-checking search or its audit (the check that merging states was
 * valid) can be incomplete (a `Gap`), what the verdict then assumes.
 */
export const assumptions = {
  layouts: 'nothing depends on the order of keys: there are too many orders to try them all',
  resumed:
    'the steps before the checkpoint do not depend on the order of keys or on symmetric names: only later ones were audited',
  loopback:
    'two queued copies of a message from a node to itself are enough: further ones were left out',
} as const

export type Gap = keyof typeof assumptions
