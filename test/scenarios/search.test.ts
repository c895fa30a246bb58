import { cases } from '../cases.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('search', { 'searches-under-chaos': cases(500, 4) })
