import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing.ts'

itPassesScenarios('authentication', { 'letters-under-chaos': cases(500, 4) })
