import type { ComponentChildren, JSX } from 'preact'
import type { LiveFlight } from '../../../failures/recording/live-run.ts'
import type { Offer } from '../../../failures/recording/playable-scenario.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { formatMessageLabel } from '../../../simulator/trace/message-text.ts'
import { Button } from '../controls/button.tsx'
import { PopupMenu } from '../controls/popup-menu.tsx'
import { MessageDetails, NodeDetails } from './inspector.tsx'
import type { LiveStage } from './live-stage.ts'
import { PartitionForm } from './partition-form.tsx'

export function OfferButtons({
  playground,
  offers,
}: {
  playground: LiveStage
  offers: readonly Offer[]
}): JSX.Element[] {
  return offers.map(({ label, action, refusal }) => (
    <Button key={label} onClick={() => playground.perform(action, refusal)}>
      {label}
    </Button>
  ))
}

/** The node or message that the user picked: what can be done to it, and what it holds. */
export function ActionMenu({ playground }: { playground: LiveStage }): JSX.Element | null {
  const menu = playground.menu.value
  if (menu === null) return null
  const close = () => {
    playground.menu.value = null
  }
  const render = (heading: string, groups: readonly Offer[][], details: ComponentChildren) => (
    <PopupMenu anchor={menu} name="Actions" heading={heading} close={close}>
      {groups.map(
        (offers, index) =>
          offers.length > 0 && (
            <fieldset key={index}>
              <OfferButtons playground={playground} offers={offers} />
            </fieldset>
          ),
      )}
      {details}
    </PopupMenu>
  )
  const { target } = menu
  switch (target.type) {
    case 'node':
      return render(
        target.id,
        listNodeOffers(playground, target.id),
        <NodeDetails playground={playground} id={target.id} />,
      )
    case 'message': {
      const { from, to, message } = target.flight.sent
      return render(
        `${formatMessageLabel(message)} ${from} → ${to}`,
        listMessageOffers(playground, target.flight),
        <MessageDetails flight={target.flight} />,
      )
    }
    case 'partition':
      return render('Partition the network', [], <PartitionForm playground={playground} />)
  }
}

function listMessageOffers({ latency }: LiveStage, { sent, copy, status }: LiveFlight): Offer[][] {
  // A connection delivers in order and once; cutting its link still works.
  const { from, to, nth } = sent
  const cut: Offer = {
    label: `Cut ${from} → ${to}`,
    action: { type: 'partition', cut: { shape: 'oneWay', from: [from], to: [to] } },
  }
  if (status !== 'flying') return [[cut]]
  const message = { from, to, nth, copy }
  const delays = [3, 30].map(
    (factor): Offer => ({
      label: `Delay by ${formatTime(factor * latency)}`,
      action: { type: 'postpone', ...message, by: factor * latency },
    }),
  )
  return [
    [
      { label: 'Drop', action: { type: 'drop', ...message } },
      { label: 'Duplicate', action: { type: 'duplicate', ...message, by: latency } },
    ],
    delays,
    [cut],
  ]
}

function listNodeOffers({ session, nodes, playable }: LiveStage, node: string): Offer[][] {
  const { up, paused, client, isMember, isLater } = nodes.value.find(({ id }) => id === node)!
  type NodeFault = 'crash' | 'restart' | 'pause' | 'resume' | 'add' | 'remove'
  const offer = (label: string, type: NodeFault): Offer => ({ label, action: { type, node } })
  if (!isMember) return [[offer('Add', 'add')]]
  const cuts = session.run.listCutLinks().filter((link) => link.includes(node))
  const links = nodes.value
    .filter(({ id }) => id !== node)
    .map(
      ({ id: peer }): Offer =>
        cuts.some((link) => link.includes(peer))
          ? { label: `Heal link to ${peer}`, action: { type: 'reconnect', node, peer } }
          : {
              label: `Cut link to ${peer}`,
              action: { type: 'partition', cut: { shape: 'groups', groups: [[node], [peer]] } },
            },
    )
  return [
    [
      // A restarted client would repeat all of its requests.
      ...(!up ? [offer('Restart', 'restart')] : client ? [] : [offer('Crash', 'crash')]),
      ...(up ? [paused ? offer('Resume', 'resume') : offer('Pause', 'pause')] : []),
      { label: 'Isolate', action: { type: 'partition', cut: { shape: 'isolate', node } } },
      ...(cuts.length > 0
        ? [{ label: 'Reconnect', action: { type: 'reconnect', node } } as const]
        : []),
      ...(isLater ? [offer('Remove', 'remove')] : []),
    ],
    session.run.listTimers(node).map(({ timer, key, left }) => ({
      label: `Fire ${[timer, key].join(' ').trim()} (due in ${formatTime(left)})`,
      action: { type: 'fire', node, timer, ...(key !== undefined && { key }) },
    })),
    playable
      .listOffers(session)
      .filter(({ action }) => action.type === 'request' && action.node === node),
    links,
  ]
}
