import type { Run } from 'lightcone'

interface ReceivedMessage {
  /** In ms. */
  readonly at: number
  readonly from: string
  readonly message: Readonly<Record<string, unknown>>
}

/** The messages delivered to a node in a recorded run, in order. */
export function listReceived(run: Run, node: string): ReceivedMessage[] {
  return [...run.trace!.events]
    .filter((event) => event.kind === 'deliver' && event.node === node)
    .map(({ at, peer, detail }) => ({
      at: at / 1000,
      from: peer!,
      message: detail as ReceivedMessage['message'],
    }))
}
