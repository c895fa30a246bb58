/**
 * `lightcone/conformance`: black-box test suites for your own protocols, one per problem.
 *
 * `Tolerance` lists the faults that a protocol is meant to survive.
 */

export {
  type AtomicCommitSuiteOptions,
  atomicCommitSuite,
  type CommitProtocol,
} from '../protocols/conformance/atomic-commit.ts'
export { consensusSuite } from '../protocols/conformance/consensus.ts'
export type { Tolerance } from '../protocols/conformance/fault-profiles.ts'
export {
  type PlacementSuiteOptions,
  placementSuite,
} from '../protocols/conformance/placement.ts'
export type {
  MutablePlacement,
  PlacementFunction,
} from '../protocols/conformance/placement-contract.ts'
export {
  type ReplicatedLogSuiteOptions,
  replicatedLogSuite,
} from '../protocols/conformance/replicated-log.ts'
export type { SuiteOptions, VerifiableSuiteOptions } from '../protocols/conformance/suite.ts'
export type { ConsensusRequest, ConsensusResponse } from '../protocols/problems/consensus.ts'
