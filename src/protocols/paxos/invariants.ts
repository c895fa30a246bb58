import type { Property } from '../../simulator/checkers/property.ts'
import { checkDeciders, type Deciders } from './acceptor-quorums.ts'
import { oneValueChosenByPaxos, paxosAgreement, paxosPromisesKept } from './properties.ts'
import { paxosRules } from './proposal-properties.ts'

/**
 * Every invariant of `paxos()` nodes: agreement, and the steps of its proof (`paxosRules`). A
 * violation is reported at the step that breaks a rule. Validity depends on the proposed values, so
 * add `paxosValidity(values)` separately.
 * @param acceptors the number of acceptors, or their quorums
 */
export function paxosInvariants(acceptors: Deciders): readonly Property[] {
  checkDeciders(acceptors, 'paxosInvariants(acceptors)')
  return [
    paxosAgreement,
    paxosPromisesKept,
    oneValueChosenByPaxos(acceptors),
    ...paxosRules(acceptors),
  ]
}
