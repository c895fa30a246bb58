import { type FaultGenerator, type PermanentFaultOptions, permanentFaults } from 'lightcone'

/**
 * Permanent faults of a replica group, whose members lose links only to `peers`. A leader that has
 * its quorum stays the leader, so a system cannot promise progress if it loses the other nodes.
 */
export function permanentFaultsAmong(
  peers: readonly string[],
  options: PermanentFaultOptions = {},
): FaultGenerator {
  const generator = permanentFaults({ nodes: peers, ...options })
  return {
    ...generator,
    generate: (random, context) => generator.generate(random, { ...context, nodes: peers }),
  }
}
