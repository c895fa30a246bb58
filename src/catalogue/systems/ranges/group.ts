import { entriesFrom, getCurrentConfiguration } from '../../../protocols/raft/log.ts'
import type { RaftOptions, Settings } from '../../../protocols/raft/options.ts'
import { raft } from '../../../protocols/raft/raft.ts'
import type { Leader, RaftServer } from '../../../protocols/raft/state.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { recordOriginal } from '../../../simulator/node/variants/originals.ts'
import type { RangeCommand } from './range.ts'

function hasUncommittedSplit(server: RaftServer): boolean {
  return entriesFrom(server, server.commitIndex + 1, server.log.length).some(
    (entry) => entry.type === 'command' && (entry.command as RangeCommand).type === 'split',
  )
}

/** Whether the pending move has added its learners, so that a joint configuration comes next. */
function mayReplaceVotersNext(server: RaftServer, { change }: Leader): boolean {
  const { voters, learners, outgoing } = getCurrentConfiguration(server)
  if (change === null || outgoing !== null) return false
  return change.members.every((member) => voters.includes(member) || learners.includes(member))
}

function createGroupSpec(options: RaftOptions) {
  const spec = raft(options)
  const settings = spec.options as Settings
  const mayChangeMembership = (server: RaftServer, leader: Leader) =>
    settings.rules.mayChangeMembership(server, leader) &&
    !(mayReplaceVotersNext(server, leader) && hasUncommittedSplit(server))
  const rules = { ...settings.rules, mayChangeMembership }
  // The copy must still show a report that a bug is planted.
  if (options.bug !== undefined) recordOriginal(rules, settings.rules)
  return { ...spec, options: { ...settings, rules } }
}

/**
 * The Raft group of a range. Its leader begins to replace members only when every split in its log
 * is committed. The old members found the split-off range when they apply the split, and once they
 * are removed they would never learn that it is committed.
 */
export const rangeGroup = Object.assign(createGroupSpec, {
  kind: raft.kind,
  definition: raft.definition!,
}) as NodeFactory<RaftServer, RaftOptions>
