import { viewstampedReplicationBugs } from '../../../src/entries/viewstamped-replication.ts'
import { rules } from '../../../src/protocols/viewstamped-replication/rules.ts'
import { itFindsPlantedBugs } from '../../systems/planted-bugs.ts'

await itFindsPlantedBugs('viewstamped-replication', viewstampedReplicationBugs, rules)
