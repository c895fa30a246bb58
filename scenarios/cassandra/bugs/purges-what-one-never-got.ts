import { ms, type Scenario, seconds } from 'lightcone'
import { cassandra } from 'lightcone/cassandra'
import baseScenario from '../deleted-row-rises-again.ts'

const node = cassandra({
  gcGrace: seconds(2),
  timeout: ms(500),
  onlyPurgeRepairedTombstones: true,
  bug: 'purges-what-one-never-got',
})

const buggyScenario: Scenario = {
  ...baseScenario,
  title: 'A tombstone that should wait for a repair is purged when its grace period ends',
  nodes: { ...baseScenario.nodes, n1: node, n2: node, n3: node },
}

export default buggyScenario
