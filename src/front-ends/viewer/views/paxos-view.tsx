import type { Acceptor } from '../../../protocols/paxos/acceptor.ts'
import { formatBallot } from '../../../protocols/paxos/ballot.ts'
import type { Learner } from '../../../protocols/paxos/learner.ts'
import type { Proposer } from '../../../protocols/paxos/proposer.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView } from './shared/protocol-view.ts'

type AnyRole = Partial<Proposer & Acceptor & Learner>

/** Single-decree Paxos: what each node proposes, has promised, accepted and learned. */
export default {
  title: 'Ballots of Paxos',
  kinds: ['paxos', 'proposer', 'acceptor', 'learner'],
  getStatus({ attempt, promised, accepted, decided }) {
    if (decided !== undefined && decided !== null)
      return { role: `decided ${decided}`, isEmphasized: true }
    if (attempt)
      return {
        role: attempt.promises === null ? 'proposes' : 'prepares',
        epoch: formatBallot(attempt.ballot),
        isEmphasized: true,
      }
    if (accepted) return { role: 'accepted', epoch: formatBallot(accepted.ballot) }
    if (promised) return { role: 'promised', epoch: formatBallot(promised) }
    return { role: 'idle' }
  },
  Panel({ nodes }) {
    return (
      <Grid titles={['Node', 'proposes', 'promised', 'accepted', 'learned']}>
        {nodes.map(({ id, up, state }) => {
          const { attempt, promised, accepted, decided } = state
          return (
            <tr key={id} class={up ? '' : 'down'}>
              <th scope="row">{id}</th>
              <td>
                {attempt &&
                  `${formatBallot(attempt.ballot)}, ${attempt.promises ? `${attempt.promises.length} promised` : 'phase 2'}`}
              </td>
              <td>{promised && formatBallot(promised)}</td>
              <td>
                {accepted && `${formatBallot(accepted.ballot)}: ${shortJson(accepted.value, 20)}`}
              </td>
              <td>
                <b>{decided}</b>
              </td>
            </tr>
          )
        })}
      </Grid>
    )
  },
} satisfies ProtocolView<AnyRole>
