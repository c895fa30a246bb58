import { formatBallot } from '../../../../protocols/paxos/ballot.ts'
import type { PaxosMessage, Value } from '../../../../protocols/paxos/messages.ts'
import type { PaxosNode } from '../../../../protocols/paxos/paxos.ts'
import { hashText } from '../../../../simulator/kernel/text-hash.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'
import { hueCount } from '../../model/hues.ts'
import { Grid } from '../../views/shared/grid.tsx'
import type { Hue, ProtocolDrawing } from './protocol-drawing.ts'

export const paxosDrawing: ProtocolDrawing<PaxosNode, PaxosMessage> = {
  kinds: ['paxos'],
  legend: 'Colour: the accepted value; filled once learned. Dots: promises.',
  describeNode({ state: { attempt, accepted, decided } }, peers) {
    const value = decided ?? accepted?.value
    const promisers = attempt?.promises?.map(({ acceptor }) => acceptor)
    return {
      status: { isEmphasized: decided !== null },
      hue: getValueHue(value),
      votes: promisers && peers.map(({ id }) => promisers.includes(id)),
      detail: value === undefined ? '' : formatValue(value),
    }
  },
  describeMessage(message) {
    const { type } = message
    const value =
      type === 'promise' ? message.accepted?.value : 'value' in message ? message.value : undefined
    const ballot = 'ballot' in message ? ` ${formatBallot(message.ballot)}` : ''
    const suffix =
      value === undefined ? '' : `${type === 'promise' ? ', has' : ''} ${formatValue(value)}`
    return {
      label: `${type}${ballot}${suffix}`,
      hue: getValueHue(value),
      isGranted: outcomes[type],
    }
  },
  Panel: ({ nodes }) => (
    <Grid titles={['Node', 'wants', 'promised', 'accepted', 'learned']}>
      {nodes.map(({ id, up, state: { own, promised, accepted, decided } }) => (
        <tr key={id} class={up ? '' : 'down'}>
          <th scope="row">{id}</th>
          <td>
            <ValueBadge value={own} />
          </td>
          <td>{promised && formatBallot(promised)}</td>
          <td>
            {accepted && formatBallot(accepted.ballot)}{' '}
            <ValueBadge value={accepted?.value ?? null} />
          </td>
          <td>
            <ValueBadge value={decided} />
          </td>
        </tr>
      ))}
    </Grid>
  ),
}

const outcomes: Readonly<Record<string, boolean>> = {
  promise: true,
  accepted: true,
  rejected: false,
}

function ValueBadge({ value }: { value: Value | null }) {
  if (value === null) return null
  return (
    <span class="play-value" style={{ background: `var(--hue-${getValueHue(value)})` }}>
      {formatValue(value)}
    </span>
  )
}

function formatValue(value: Value): string {
  return typeof value === 'string' ? value : shortJson(value, 12)
}

function getValueHue(value: Value | undefined): Hue {
  if (value === undefined) return 0
  return value === 'red' || value === 'blue'
    ? value
    : ((hashText(shortJson(value)) >>> 0) % hueCount) + 1
}
