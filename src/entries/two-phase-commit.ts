/**
 * `lightcone/two-phase-commit`: two-phase commit, with its properties and planted bugs.
 *
 * - `isUncertain`: a participant has voted yes and does not know the outcome.
 * - `abortsAreJustified` checks that such a participant aborts only if the transaction cannot
 *   commit, and `promisesAreLogged` that yes votes and commit decisions are durable before they are
 *   sent.
 * - `force` and `write` append a record to the log of a coordinator or a participant, in a variant.
 */

export { twoPhaseCommitSwarmTest } from '../protocols/swarm-tests/two-phase-commit.ts'
export { type TwoPhaseCommitBug, twoPhaseCommitBugs } from '../protocols/two-phase-commit/bugs.ts'
export {
  type Coordinator,
  type CoordinatorOptions,
  coordinator,
} from '../protocols/two-phase-commit/coordinator.ts'
export {
  abortsAreJustified,
  promisesAreLogged,
  twoPhaseCommitInvariants,
} from '../protocols/two-phase-commit/invariants.ts'
export { type DtLog, force, write } from '../protocols/two-phase-commit/log.ts'
export type { TwoPhaseCommitMessage } from '../protocols/two-phase-commit/messages.ts'
export {
  hasDecided,
  isUncertain,
  type Participant,
  type ParticipantOptions,
  participant,
} from '../protocols/two-phase-commit/participant.ts'
export { twoPhaseCommitProperties } from '../protocols/two-phase-commit/properties.ts'
