/**
 * `lightcone/databases`: the installed PostgreSQL and Redis as nodes, on virtual time.
 */

export {
  type Postgres,
  type PostgresOptions,
  postgres,
  type Redis,
  type RedisOptions,
  redis,
} from '../real-code/databases/databases.ts'
