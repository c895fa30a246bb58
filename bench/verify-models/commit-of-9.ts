import { twoPhase } from '../../test/search/verify/two-phase.ts'

export default twoPhase(9)
