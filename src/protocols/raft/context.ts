import type { Context } from '../../node/context.ts'
import type { Message } from './messages.ts'
import type { Settings } from './options.ts'

export type TimeoutName = 'election' | 'heartbeat' | 'checkQuorum' | 'transfer' | 'catchUp'

export type Ctx = Context<Message, Settings, TimeoutName>
