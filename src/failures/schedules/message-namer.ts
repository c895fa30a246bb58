import { appendTo } from '../../simulator/data/collections.ts'
import type { CallPhase } from '../../simulator/faults/fault.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { CallListener } from '../../simulator/simulation/calls/call-tracker.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { nameMessage } from '../../simulator/trace/calls/names.ts'
import type { Schedule } from './schedule.ts'

const replyPrefix = 'reply to '

/** Names the messages of a schedule. A reply is named by its request, since many have one type. */
export class MessageNamer implements CallListener {
  /** By their reply, which may be one object for several calls. */
  private readonly answered = new Map<AnyMessage, Call[]>()

  onCall(call: Call, phase: CallPhase): void {
    if (phase === 'reply' && call.connection === '')
      appendTo(this.answered, call.reply!.message, call)
  }

  /** Returns the call that a message answers, if any. Ask once for each message, in order. */
  takeCall({ from, to, at, message }: Sending): Call | undefined {
    const calls = this.answered.get(message) ?? []
    const index = calls.findIndex((it) => it.from === to && it.to === from && it.reply!.at <= at)
    return index < 0 ? undefined : calls.splice(index, 1)[0]
  }
}

type Sending = Pick<SentMessage, 'from' | 'to' | 'at' | 'message'>

/** @param answered The call to which the message is the reply. */
export function formatMessageKey({ from, to, message }: Sending, answered?: Call): string {
  return `${from} ${to} ${answered ? replyPrefix + answered.name : nameMessage(message)}`
}

/** Schedules up to 0.10.0 name a reply by its own type. */
export function namesRepliesByRequest({ messages }: Schedule): boolean {
  return Object.keys(messages).some((key) => key.includes(` ${replyPrefix}`))
}
