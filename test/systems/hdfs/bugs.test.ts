import { hdfsBugs } from '../../../src/entries/hdfs.ts'
import { rules } from '../../../src/systems/hdfs/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('hdfs', hdfsBugs, rules)
