import type { Scenario } from 'lightcone'
import { cassandra } from 'lightcone/cassandra'
import correctScenario from '../serial-reads-disagree.ts'

const node = cassandra({ timeout: 100_000, bug: 'leaves-old-proposals-behind' })

const buggyScenario: Scenario = {
  ...correctScenario,
  title: 'A write that timed out is missed by one serial read and found by the next',
  nodes: { ...correctScenario.nodes, n1: node, n2: node, n3: node },
  holds: [],
  violates: correctScenario.holds,
}

export default buggyScenario
