import {
  at,
  cluster,
  crash,
  everyWorkerHasItsTurns,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { redlock, redlockCluster } from 'lightcone/redlock'

const { nodes, client, safety } = redlockCluster({ servers: 5, longestTtl: seconds(60) })
const worker = lockWorker(redlock)({ service: client, store: 'store', thinkTime: [0, 0] })

export default scenario({
  title: 'With two of five instances down, workers pass the lock on without waiting for an expiry',
  nodes: { ...nodes, ...cluster(3, worker, 'w'), store: guardedStore() },
  // Workers that start together split the instances, and must delete their keys to try again.
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [at(0, crash('r4')), at(0, crash('r5'))],
  until: seconds(10),
  holds: [...safety, mutualExclusionAtStore, everyWorkerHasItsTurns()],
})
