import type { Network } from '../../network/network.ts'
import { checkMessage } from '../../node/argument-checks.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { type EventList, entryKinds, entryLayout } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Departures } from './departures.ts'
import type { MessageType } from './message-types.ts'
import type { Transmission } from './transmission.ts'

const { kindOffset, nodeOffset, peerOffset, argumentOffset, causeOffset, kindBits } = entryLayout

/** The entry point of the send path. */
export class MessageSender {
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly network: Network
  private readonly departures: Departures
  private readonly transmission: Transmission

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    network: Network,
    departures: Departures,
    transmission: Transmission,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.network = network
    this.departures = departures
    this.transmission = transmission
  }

  /**
   * Sends a message. The fast path, for a message that leaves immediately and is subject only to
   * latency, writes directly into the event list. All others go to {@link Departures} or {@link
   * Transmission}. It is deliberately one long function: V8 would inline short ones into every
   * handler that sends.
   * @param call A request's id, its negation for the reply, or 0.
   */
  send(sender: NodeInstance, to: number, name: string, message: AnyMessage, call: number): void {
    const { eventList, recorder, network, transmission } = this
    // Nodes often send the same type repeatedly, so try the last one first.
    let type = sender.lastType as MessageType | null
    if (type === null || type.name !== name) type = this.findType(sender, name, message)
    type.sent++
    // On the hot path, `=== true` saves V8 a truthiness conversion.
    if (recorder.transformsMessages === true)
      message = recorder.prepareMessage(sender, message, type.sent)
    // Hold the message if the sender is busy, or must first make its writes durable. Both set
    // a bit in `status`, which is usually 0.
    if (
      sender.status !== 0 &&
      (sender.durableSnapshot !== null || sender.busyUntil > eventList.now)
    ) {
      this.departures.sendLater(sender, to, type, message, call)
      return
    }
    const from = sender.index
    if (transmission.needsSlowPath === true) {
      transmission.transmit(from, to, type, message, call)
      return
    }

    const behaviour =
      network.isUniform === true && from !== to
        ? network.defaultBehaviour
        : network.getBehaviour(from, to)
    const isLinkUp = network.isUniform === true || !network.isBlocked(from, to)
    let latency = behaviour.latencyMin
    // A deterministic link needs no random integer, but its stream must still advance.
    if (isLinkUp && behaviour.isDeterministic === true) network.draws.skip(from, to)
    else {
      // One random integer per message determines its latency, loss and duplication.
      const draw = network.draws.draw(from, to)
      latency = isLinkUp ? behaviour.fastPathLatency(draw) : -1
      if (latency < 0) {
        transmission.transmitWithDraw(draw, type, from, to, message, call)
        return
      }
    }

    // An inlined `EventList.add`: an entry is an offset into the queue's 32-bit `words`.
    const { queue, payloads } = eventList
    const entry = queue.allocate()
    const { words } = queue
    words[entry + kindOffset] = entryKinds.deliver | (type.number << kindBits)
    words[entry + nodeOffset] = to | 0
    words[entry + peerOffset] = from
    words[entry + argumentOffset] = call | 0
    words[entry + causeOffset] = recorder.currentEntry
    const entryNumber = queue.toEntryNumber(entry)
    if (entryNumber < payloads.length) payloads[entryNumber] = message
    else eventList.append(message)
    queue.push(eventList.now + latency, entry)
  }

  private findType(from: NodeInstance, name: string, message: AnyMessage): MessageType {
    const type = this.recorder.types.find(name) ?? this.registerType(from, message)
    from.lastType = type
    return type
  }

  private registerType(from: NodeInstance, message: AnyMessage): MessageType {
    checkMessage(message)
    return this.recorder.types.add(message.type, from.spec.kind)
  }
}
