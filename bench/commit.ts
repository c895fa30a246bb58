// Searches for a race of recovery with `atomicCommitSuite`, and tries the correct protocols.
//
//   npm run bench -- commit [--starts 10] [--only with] [words of a name]
import { builtIns } from '../test/protocols/conformance/built-in-suites.ts'
import { createRecoverySuite } from '../test/protocols/conformance/planted-commit.ts'
import { compareContestedRuns } from './contested-runs.ts'

compareContestedRuns([
  ['planted race', createRecoverySuite(true)],
  ['planted correct', createRecoverySuite(false)],
  ['shipped two-phase commit', builtIns['two-phase commit']!.createSuite()],
  ['shipped three-phase commit', builtIns['three-phase commit']!.createSuite()],
])
