import { redlockBugs } from '../../../src/entries/redlock.ts'
import { rules } from '../../../src/systems/redlock/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('redlock', redlockBugs, rules)
