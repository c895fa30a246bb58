import { primaryBackupBugs } from '../../../src/entries/primary-backup.ts'
import { rules } from '../../../src/protocols/primary-backup/rules.ts'
import { itFindsPlantedBugs } from '../../systems/planted-bugs.ts'

await itFindsPlantedBugs('primary-backup', primaryBackupBugs, rules)
