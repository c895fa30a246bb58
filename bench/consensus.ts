// Searches for planted mistakes of Paxos with `consensusSuite`.
//
//   npm run bench -- consensus [--starts 10] [--only with] [words of a name]
import type { NodeSpec } from '../src/engine.ts'
import { consensusSuite } from '../src/entries/conformance.ts'
import { type PaxosBug, paxos, paxosBugs } from '../src/entries/paxos.ts'
import {
  createPaxos,
  learnerMistakes,
  progressMistakes,
  safetyMistakes,
} from '../test/protocols/conformance/planted-paxos.ts'
import { compareContestedRuns } from './contested-runs.ts'

const servers = new Map<string, () => NodeSpec>([
  ...[...safetyMistakes, ...learnerMistakes, ...progressMistakes].map(
    (mistake) => [`planted ${mistake}`, createPaxos(mistake)] as const,
  ),
  ...(Object.keys(paxosBugs) as PaxosBug[]).map(
    (bug) => [`shipped ${bug}`, () => paxos({ values: [], bug })] as const,
  ),
  ['planted correct', createPaxos()],
  ['shipped correct', () => paxos({ values: [] })],
])

compareContestedRuns([...servers].map(([name, server]) => [name, consensusSuite(server)]))
