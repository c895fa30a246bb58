import { testSuite } from 'lightcone/vitest'
import suite from './consensus.ts'

testSuite(suite)
