import { zookeeperBugs } from '../../../src/entries/zookeeper.ts'
import { rules } from '../../../src/systems/zookeeper/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('zookeeper', zookeeperBugs, rules)
