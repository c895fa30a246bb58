import { cassandraBugs } from '../../../src/systems/cassandra/bugs.ts'
import { rules } from '../../../src/systems/cassandra/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('cassandra', cassandraBugs, rules)
