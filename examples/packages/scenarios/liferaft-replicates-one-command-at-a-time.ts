import { scenario, seconds } from 'lightcone'
import { allCommit, oneCommandPerIndex, servers } from '../logs.ts'

/** The leader does not change, and each command is in its log before the next one arrives. */
export default scenario({
  title: 'Without faults, the logs of liferaft agree',
  nodes: servers(),
  until: seconds(1.5),
  holds: [oneCommandPerIndex],
  reaches: [allCommit],
})
