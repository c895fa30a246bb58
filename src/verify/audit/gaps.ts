/**
 * A way in which a search or its audit can be incomplete.
 * - `layouts`: there were too many layouts to audit them all.
 * - `resumed`: the steps before a checkpoint were not audited in every layout.
 * - `loopback`: surplus copies of a node's message to itself were left out.
 */
export type Gap = 'layouts' | 'resumed' | 'loopback'
