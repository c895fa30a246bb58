import {
  type CheckResult,
  filterByKind,
  type NodeView,
  type WatchedNodes,
} from '../../../../../simulator/properties/property.ts'
import type { ActiveController, KafkaController } from '../../controller/state.ts'
import { kafkaController } from '../../kafka.ts'
import { getEndPosition, type Position } from '../../log/log.ts'
import type { Message } from '../../messages.ts'
import {
  type CommitTracker,
  createMessageProperty,
  type PropertyChecks,
} from '../commit-tracker.ts'

type ControllerView = NodeView<KafkaController>

interface Candidacy {
  /** The end of the candidate's log when it asked for votes. */
  readonly end: Position
  readonly voters: Set<string>
}

interface Snapshot extends Pick<KafkaController, 'epoch' | 'votedFor' | 'highWatermark'> {
  readonly endOffset: number
}

function createQuorumChecks(tracker: CommitTracker, nodes: WatchedNodes): PropertyChecks {
  const controllers = filterByKind(nodes, kafkaController)
  /** By controller: its state after its previous event. */
  const snapshots = new Map<string, Snapshot>()
  /** By candidate and epoch. */
  const candidacies = new Map<string, Candidacy>()
  const leaderByEpoch = new Map<number, string>()

  function checkState(controller: ControllerView): CheckResult {
    const { id, state } = controller
    const { epoch, votedFor, highWatermark, log, role } = state
    const after = { epoch, votedFor, highWatermark, endOffset: log.endOffset }
    const before = snapshots.get(id) ?? after
    snapshots.set(id, after)
    if (epoch < before.epoch) return `${id} went back from epoch ${before.epoch} to ${epoch}`
    if (epoch === before.epoch && before.votedFor !== null && votedFor !== before.votedFor)
      return `${id} forgot that it voted for ${before.votedFor} in epoch ${epoch}`
    if (log.endOffset < before.endOffset && role.type !== 'follower')
      return `${id} lost metadata entries from offset ${log.endOffset} on`
    if (log.entries.length !== log.endOffset)
      return `${id} has ${log.entries.length} metadata entries in a log that ends at ${log.endOffset}`
    if (role.type === 'follower' && leaderByEpoch.get(epoch) !== role.leader)
      return `${id} follows ${role.leader}, which does not lead epoch ${epoch}`
    return role.type !== 'leader' || checkLeader(controller, role, before)
  }

  function checkMessage(message: Message, sender: NodeView, to: string): CheckResult | null {
    const { id } = sender
    if (message.type === 'vote')
      candidacies.set(`${id} ${message.epoch}`, { end: message.end, voters: new Set() })
    else if (message.type === 'voted' && message.isGranted)
      return checkVote(sender as ControllerView, to, message.epoch)
    else if (message.type === 'metadataFetched')
      return (
        (message.entries.at(-1)?.offset ?? -1) < tracker.metadata.length ||
        `${id} sent uncommitted metadata to ${to}`
      )
    else if (message.type === 'partitionAltered')
      return (
        message.state.partitionEpoch <=
          (tracker.image.partitions[message.partition]?.partitionEpoch ?? -1) ||
        `${id} sent an uncommitted state of ${message.partition} to ${to}`
      )
    return null
  }

  function checkVote({ id, state }: ControllerView, candidate: string, epoch: number): CheckResult {
    const candidacy = candidacies.get(`${candidate} ${epoch}`)
    if (candidacy === undefined || (state.epoch === epoch && state.votedFor !== candidate))
      return `${id} granted ${candidate} a vote that it has not recorded for epoch ${epoch}`
    candidacy.voters.add(id)
    const own = getEndPosition(state.log)
    return (
      (candidacy.end.epoch - own.epoch || candidacy.end.offset - own.offset) >= 0 ||
      `${id} voted for ${candidate}, whose log is behind its own`
    )
  }

  function checkLeader(
    { id, state: { epoch, log, highWatermark } }: ControllerView,
    { voters }: ActiveController,
    before: Snapshot,
  ): CheckResult {
    if (leaderByEpoch.get(epoch) !== id) {
      leaderByEpoch.set(epoch, id)
      const voteCount = 1 + (candidacies.get(`${id} ${epoch}`)?.voters.size ?? 0)
      if (2 * voteCount <= controllers.length)
        return `${id} leads epoch ${epoch} with ${voteCount} of ${controllers.length} votes`
    }
    const hasPrefix = ({ state }: ControllerView, length: number) =>
      length <= log.endOffset &&
      state.log.entries[length - 1]?.epoch === log.entries[length - 1]!.epoch
    for (const voter of controllers) {
      const counted = voters[voter.id]?.endOffset ?? 0
      if (counted === 0 || voter.state.epoch > epoch) continue
      if (voter.state.epoch < epoch || !hasPrefix(voter, counted))
        return `${id} counts ${counted} entries for ${voter.id}, which has not acknowledged them in epoch ${epoch}`
    }
    if (highWatermark <= before.highWatermark) return true
    if (log.entries[highWatermark - 1]?.epoch !== epoch)
      return `${id} committed up to ${highWatermark} without an entry of its own epoch`
    return (
      2 * controllers.filter((voter) => hasPrefix(voter, highWatermark)).length >
        controllers.length || `${id} committed up to ${highWatermark}, which no majority has`
    )
  }

  return {
    node: (node) => checkState(node as ControllerView),
    // Other protocols in the scenario may use the same message types.
    send: (message, sender, to) =>
      sender.kind === kafkaController.kind ? checkMessage(message, sender, to) : null,
  }
}

/**
 * Controllers keep their epochs, votes and logs through crashes, vote only for logs that are up to
 * date, lead and commit only with a majority, and show brokers only committed metadata.
 */
export const controllersFollowKRaft = createMessageProperty(
  'controllers follow KRaft',
  [kafkaController],
  createQuorumChecks,
)
