import { leaseLockBugs } from '../../../src/entries/lease-lock.ts'
import { rules } from '../../../src/systems/lease-lock/rules.ts'
import { itFindsPlantedBugs } from '../planted-bugs.ts'

await itFindsPlantedBugs('lease-lock', leaseLockBugs, rules)
