/**
 * `lightcone/databases`: the installed PostgreSQL and Redis as nodes, on virtual time.
 */

import { detectVitest } from '../front-ends/simulated/vitest/vitest-runner.ts'

export {
  type Postgres,
  type PostgresOptions,
  postgres,
  type Redis,
  type RedisOptions,
  redis,
} from '../real-code/databases/databases.ts'

detectVitest()
