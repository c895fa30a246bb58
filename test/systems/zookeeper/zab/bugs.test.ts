import { zabBugs } from '../../../../src/entries/zookeeper.ts'
import { rules } from '../../../../src/systems/zookeeper/zab/rules.ts'
import { itFindsPlantedBugs } from '../../planted-bugs.ts'

await itFindsPlantedBugs('zookeeper', zabBugs, rules)
