import { kafkaBugs } from '../../../src/entries/kafka.ts'
import { rules } from '../../../src/systems/kafka/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('kafka', kafkaBugs, rules)
