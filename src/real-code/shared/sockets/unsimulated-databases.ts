import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'

const databasesByPort = new Map<unknown, string>([
  [3_306, 'MySQL'],
  [33_060, 'MySQL'],
  [27_017, 'MongoDB'],
])

/** Call it when a connection finds no host or no listener. Drivers often hide that, and retry. */
export function noteMissingServer(port: number | string): void {
  const database = databasesByPort.get(port)
  if (database === undefined) return
  emitDiagnostic({
    code: 'unsimulated-database',
    subject: database,
    message: `a connection found no server on port ${port}, the usual port of ${database}. ${database} is not simulated, and a run cannot reach a real server, so replace its client with an in-memory fake. In an inline test, sim.fake makes that a node whose calls are reordered and failed (see docs/fakes.md). A program gets it through the option modules, whose key must be exactly what it imports: mysql2 does not cover mysql2/promise (see docs/fakes.md#give-a-program-a-fake).`,
  })
}
