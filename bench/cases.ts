import { batchChaos } from './cases/batch.ts'
import { cassandraChaos } from './cases/cassandra.ts'
import { deliver, deliverUnhashed, deliverWithJournal, pingPong } from './cases/deliveries.ts'
import { measureTimeToVerdict } from './cases/first-second.ts'
import { fleetCampaign } from './cases/fleet.ts'
import { gossipAmong } from './cases/growth.ts'
import { checkHistories } from './cases/histories.ts'
import { kafkaChaos, kafkaEvent } from './cases/kafka.ts'
import { measureEventCost } from './cases/lengths.ts'
import { bytesPerQueuedEvent, bytesPerRecordedEvent, peakMemory } from './cases/memory.ts'
import { campaign, parallelSearch, pingPongInSimPy } from './cases/programs.ts'
import { protocolEvent } from './cases/protocols.ts'
import { hold } from './cases/queues.ts'
import { raftChaos, raftLog, seek } from './cases/raft.ts'
import { type SearchName, search } from './cases/searches.ts'
import { serviceEvent } from './cases/services.ts'
import { servingChaos } from './cases/serving.ts'
import { pingPongInSimjs } from './cases/simjs.ts'
import { searchInSpin } from './cases/spin.ts'

/** All benchmark cases, by name. */
export const cases: Readonly<Record<string, (...args: string[]) => number | Promise<number>>> = {
  hold: (queue, size) => hold(queue!, Number(size)),
  deliver: (inFlight, events) => deliver(Number(inFlight), {}, Number(events ?? 200_000)),
  'deliver-unhashed': (inFlight) => deliverUnhashed(Number(inFlight)),
  'deliver-recorded': (inFlight) => deliver(Number(inFlight), { record: true }),
  'deliver-kept': (inFlight) => deliverWithJournal(Number(inFlight)),
  'deliver-deep-hash': (inFlight) => deliver(Number(inFlight), { deepHash: true }),
  'deliver-immutable': (inFlight) => deliver(Number(inFlight), { states: 'immutable' }),
  'ping-pong': pingPong,
  'ping-pong-simjs': pingPongInSimjs,
  'ping-pong-simpy': pingPongInSimPy,
  raft: (properties, unit) => raftChaos(properties!, unit!),
  cassandra: cassandraChaos,
  kafka: kafkaChaos,
  'kafka-event': (records, partitions, members) =>
    kafkaEvent(Number(records), Number(partitions), Number(members)),
  'raft-log': (entries) => raftLog(Number(entries)),
  batch: (system) => batchChaos(system!),
  seek,
  length: (system, length) => measureEventCost(system!, Number(length)),
  service: (name, operations, clients) => serviceEvent(name!, Number(operations), Number(clients)),
  serving: (system) => servingChaos(system!),
  protocol: (name, size) => protocolEvent(name!, Number(size ?? 5)),
  gossip: (nodes, mode) => gossipAmong(Number(nodes), mode === 'judged'),
  'queued-bytes': bytesPerQueuedEvent,
  'recorded-bytes': bytesPerRecordedEvent,
  'peak-bytes': (events) => peakMemory(Number(events)),
  campaign: (seeds, jobs) => campaign(seeds!, jobs!),
  verdict: (mode) => measureTimeToVerdict(mode!),
  fleet: (mode, seeds, by) => fleetCampaign(mode === 'queue', seeds!, by === 'clock'),
  histories: (words) => checkHistories(words!),
  verify: (model) => search(model as SearchName),
  'verify-threads': (name, jobs) => parallelSearch(name!, jobs!),
  'verify-spin': (model) => searchInSpin(model as SearchName),
}
