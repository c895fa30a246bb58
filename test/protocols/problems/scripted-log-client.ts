import { defineNode, type LogRequest, type LogResponse } from '../../../src/engine.ts'

interface ScriptedClient {
  answers: LogResponse[]
}

function recordResponse(state: ScriptedClient, message: LogResponse): void {
  state.answers.push(message)
}

/** Sends requests to servers at given times, and records the responses. */
export const scriptedClient = defineNode<
  ScriptedClient,
  LogRequest | LogResponse,
  { requests: readonly (readonly [time: number, server: string, request: LogRequest])[] },
  'ask'
>('asker', {
  client: true,
  initial: () => ({ answers: [] }),
  boot(_state, ctx) {
    for (const [index, [time]] of ctx.options.requests.entries())
      ctx.after(time, 'ask', String(index))
  },
  timeout: {
    ask(_state, ctx, index) {
      const [, server, request] = ctx.options.requests[Number(index)]!
      ctx.send(server, request)
    },
  },
  on: {
    registered: recordResponse,
    result: recordResponse,
    notLeader: recordResponse,
  },
})

/** Returns the responses that a `scriptedClient` has received. */
export const getResponses = (state: unknown): readonly LogResponse[] =>
  (state as ScriptedClient).answers

/** The n-th command of the first session: it appends n. */
export const append = (sequence: number): LogRequest => ({
  type: 'command',
  session: 's1',
  sequence,
  command: { f: 'append', key: 'k', value: sequence },
})
export const read: LogRequest = { type: 'query', command: { f: 'read', key: 'k' } }
export const register: LogRequest = { type: 'register' }
