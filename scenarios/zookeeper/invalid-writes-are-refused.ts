import { ms, scenario } from 'lightcone'
import { zookeeperCluster } from 'lightcone/zookeeper'
import {
  create,
  createNetwork,
  createSessionUsers,
  read,
  remove,
  setData,
} from './scripted-users.ts'

const { nodes } = zookeeperCluster({ servers: 1, tick: ms(100), finalizeWait: ms(30) })

const users = createSessionUsers({
  writer: {
    steps: [
      [600, remove('/'), 'badArguments'],
      [601, create('/a'), '/a'],
      [602, create('/a/'), 'badArguments'],
      [603, create('/a/', { sequential: true, ephemeral: true }), '/a/0000000000'],
      [604, create('/a/0000000000/child'), 'noChildrenForEphemerals'],
      [605, remove('/a'), 'notEmpty'],
      [610, { ...setData('/a'), version: 1 }, 'badVersion'],
      [611, { ...setData('/a'), version: 0 }, 'done'],
      [612, { type: 'check', path: '/a', version: 1 }, 'done'],
      [620, { type: 'multi', operations: [create('/b'), create('/a')] }, 'nodeExists'],
      [621, read('getChildren', '/'), '[a]'],
    ],
  },
})

export default scenario({
  title: 'Writes with a bad path, parent or version are refused, and a refused multi has no effect',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(5_000),
  faults: users.faults,
  until: ms(700),
  holds: users.holds,
})
