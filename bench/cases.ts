import {
  measureDemo,
  measureFirstFailure,
  measurePass,
  measureShrinking,
  measureUserRaftSeed,
} from './cases/first-minute.ts'
import { measureTimeToVerdict } from './cases/first-second.ts'
import { fleetCampaign } from './cases/fleet.ts'
import { gossipAmong } from './cases/growth.ts'
import { checkHistories } from './cases/histories.ts'
import { kafkaChaos } from './cases/kafka.ts'
import { peakMemory } from './cases/memory.ts'
import { campaign, parallelSearch, runScript } from './cases/programs.ts'
import { raftChaos, raftLog } from './cases/raft.ts'
import { measureContest } from './peers/contests.ts'

/** All benchmark cases, by name. Each returns nanoseconds or bytes. */
export const cases: Readonly<Record<string, (...args: string[]) => number | Promise<number>>> = {
  raft: (mode, unit) => raftChaos(mode === 'checked', unit!),
  'raft-log': (entries) => raftLog(Number(entries)),
  'user-raft': (seeds) => measureUserRaftSeed(seeds!),
  kafka: kafkaChaos,
  gossip: (nodes, mode) => gossipAmong(Number(nodes), mode === 'checked'),
  'peak-bytes': (events) => peakMemory(Number(events)),
  program: (protocol) => runScript('measure.mjs', protocol!),
  histories: (words) => checkHistories(words!),
  campaign: (seeds, jobs) => campaign(seeds!, jobs!),
  fleet: (mode, seeds) => fleetCampaign(mode === 'queue', seeds!),
  'verify-threads': (name, jobs) => parallelSearch(name!, jobs!),
  verdict: (mode) => measureTimeToVerdict(mode!),
  demo: measureDemo,
  'first-failure': (...flags) => measureFirstFailure(flags),
  pass: (...flags) => measurePass(flags),
  shrinking: (operations) => measureShrinking(operations!),
  contest: (work, tool) => measureContest(work!, tool!),
}
