import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('authentication', { 'letters-under-chaos': cases(500, 4) })
