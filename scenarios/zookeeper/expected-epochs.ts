// Properties and faults for scenarios that script the discovery phase of three Zab servers.

import { always, cluster, constant, crash, each, eventually, eventuallyAlways, ms } from 'lightcone'
import { type ZabServer, zab, zabInvariants } from 'lightcone/zookeeper'

export const ensemble = {
  nodes: cluster(3, zab({ tick: ms(100), initLimit: 4, finalizeWait: ms(30) })),
  network: { latency: constant(ms(1)) },
}

export const hasPromised = (id: string, epoch: number) => (servers: Record<string, ZabServer>) =>
  servers[id]!.acceptedEpoch === epoch

/** While n3 is down, n2 chooses these epochs in turn, and n1 restarts before it receives each. */
export const interruptDiscovery = (epochs: readonly number[]) =>
  epochs.map((epoch) => ({
    when: hasPromised('n2', epoch),
    fault: crash('n1', { lasts: ms(500) }),
  }))

/**
 * Each server promises exactly the epochs listed for it in `promised`, and exactly those in `begun`
 * begin. In the end, all servers broadcast in the last of these.
 */
export function expectEpochs(
  promised: Record<string, readonly number[]>,
  begun: readonly number[],
) {
  return [
    ...zabInvariants,
    always(
      'servers promise and begin only the expected epochs',
      zab,
      each(({ acceptedEpoch, currentEpoch }: ZabServer, { id }) => {
        if (![0, ...promised[id]!].includes(acceptedEpoch))
          return `${id} promises epoch ${acceptedEpoch}`
        return [0, ...begun].includes(currentEpoch) || `${id} begins epoch ${currentEpoch}`
      }),
    ),
    ...Object.entries(promised).flatMap(([id, epochs]) =>
      epochs.map((epoch) =>
        eventually(`${id} promises epoch ${epoch}`, zab, (_states, servers) =>
          servers.some((server) => server.id === id && server.state.acceptedEpoch === epoch),
        ),
      ),
    ),
    ...begun.map((epoch) =>
      eventually(`epoch ${epoch} begins`, zab, (servers) =>
        servers.some(({ currentEpoch }) => currentEpoch === epoch),
      ),
    ),
    eventuallyAlways(
      'every server broadcasts in the last epoch',
      zab,
      each(
        ({ currentEpoch, role }: ZabServer) =>
          currentEpoch === begun.at(-1) && role.type !== 'looking' && role.phase === 'broadcast',
      ),
    ),
  ]
}
