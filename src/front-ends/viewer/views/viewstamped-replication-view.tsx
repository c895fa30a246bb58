import type { ViewstampedReplica } from '../../../catalogue/protocols/viewstamped-replication/state.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { LogBoxes } from './shared/log-boxes.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

const roles: Readonly<Record<ViewstampedReplica['status']['type'], string>> = {
  primary: 'primary',
  backup: 'backup',
  viewChange: 'changes view',
  recovering: 'recovers',
}

/**
 * Viewstamped replication: each replica's log, coloured by its last normal view and filled where
 * committed.
 */
export default {
  title: 'Logs of viewstamped replication',
  kinds: ['viewstamped-replication'],
  getStatus({ status, viewNumber }) {
    return {
      role: roles[status.type],
      epoch: String(viewNumber),
      isEmphasized: status.type === 'primary',
    }
  },
  Panel({ nodes }) {
    return (
      <LogBoxes
        rows={nodes.map(({ id, up, state }) => {
          const { checkpoint, log, commitNumber, status, viewNumber, lastNormalView } = state
          const first = checkpoint.opNumber + 1
          return {
            id,
            up,
            note: `${roles[status.type]}, view ${viewNumber}`,
            first,
            boxes: log.map((entry, offset) => {
              const isCommitted = first + offset <= commitNumber
              return {
                epoch: lastNormalView,
                isCommitted,
                title: `operation ${first + offset}: ${shortJson(entry, 120)}${isCommitted ? ', committed' : ''}`,
              }
            }),
          }
        })}
        explanation="A box is an operation, by the view whose log this is; the committed ones are filled."
      />
    )
  },
} satisfies ProtocolView<ViewstampedReplica>
