// Makes process and transaction ids deterministic. A backend's id is the number of its session.
// Backends run one at a time, so a run allocates transaction ids in a fixed order, and only their
// start differs between runs: clients see them shifted by an offset.

import { readClockField, readProcessIds } from './clock-file.ts'
import { lockKeyMin } from './pauses.ts'

/** The ids of a run follow this one. Those of `setup` are lower, and are not shifted. */
export const virtualXidStart = 1_000_000

export const xidFunctionPattern = /\b(pg_current_(xact_id|snapshot)|txid_current)/i

/** These take or return ids that are not translated. */
export const realIdFunctions: readonly string[] = [
  'pg_lock_status',
  'pg_stat_get_activity',
  'pg_stat_get_backend_pid',
  'pg_safe_snapshot_blocking_pids',
  'pg_log_backend_memory_contexts',
  'pg_get_multixact_members',
]

/** @param clockFile a literal with its path */
const toVirtualXid = (xid: string, clockFile: string) =>
  `(${xid}::text::int8 - ${readClockField(clockFile, 'xidOffset')})::text`

/** Returns PL/pgSQL bodies, by the names of the functions that they replace. */
export function createXidBodies(clockFile: string): Record<string, string> {
  const shift = (xid: string) => toVirtualXid(xid, clockFile)
  return {
    'pg_current_xact_id txid_current': `return ${shift('real_txid_current()')}`,
    'pg_current_xact_id_if_assigned txid_current_if_assigned': `return ${shift('real_txid_current_if_assigned()')}`,
    'pg_current_snapshot txid_current_snapshot': `return format('%s:%s:%s',
      ${shift('pg_snapshot_xmin(s)')}, ${shift('pg_snapshot_xmax(s)')},
      (select string_agg(${shift('x')}, ',' order by x) from pg_snapshot_xip(s) x))
      from real_pg_current_snapshot() s`,
  }
}

/**
 * Returns the SQL that translates the ids in system views, and in the functions that take one. It
 * runs after `setup`, because new objects would otherwise shift the OIDs in saved failures.
 */
export function createIdViewsSql(clockFile: string): string {
  const pids = readProcessIds(clockFile)
  const define = (name: string, from: string, to: string, value: string) => `
    create function pg_catalog.${name}(${from}) returns ${to}
      strict security definer language sql return ${value};
    grant execute on function ${name}(${from}) to public;`
  const replace = (name: string, from: string, to: string, value: string) =>
    `alter function ${name}(${from}) rename to real_${name}; ${define(name, from, to, value)}`
  const realXid = `($1::text::int8 + ($1::text::int8 > ${virtualXidStart})::int * ${readClockField(clockFile, 'xidOffset')})::text`
  // The driver's own sessions and locks are hidden. The real order depends on the real ids.
  const lockFilter = `and (locktype <> 'advisory' or objsubid <> 2 or classid::int8 <> ${lockKeyMin} + pid)
    order by pid, locktype, relation, page, tuple, transactionid::text, classid, objid, objsubid, mode`
  return `
    ${define('lightcone_id', 'int', 'int', `(select max(n) from unnest(array_positions(${pids}, $1)) n)`)}
    ${define('lightcone_id', 'xid', 'xid', `${toVirtualXid('$1', clockFile)}::xid`)}
    ${replace('pg_xact_status', 'xid8', 'text', `real_pg_xact_status(${realXid}::xid8)`)}
    ${replace('txid_status', 'int8', 'text', `real_txid_status(${realXid}::int8)`)}
    ${replace('age', 'xid', 'int', `real_age(${realXid}::xid)`)}
    ${replace(
      'pg_blocking_pids',
      'int',
      'int[]',
      `array(select id from unnest(real_pg_blocking_pids((${pids})[$1])) pid, lightcone_id(pid) id
        where id is not null order by id)`,
    )}
    do $$ declare v record; begin
      for v in
        select c.oid, relname, string_agg(format(
          case when attname ~ '(^|_)pid$' or atttypid = 'xid'::regtype
            then 'lightcone_id(%1$I) as %1$I' else '%I' end, attname), ', ' order by attnum) as columns
        from pg_class c join pg_attribute on attrelid = c.oid
        where relnamespace = 'pg_catalog'::regnamespace
          and relname in ('pg_locks', 'pg_stat_activity', 'pg_stat_ssl', 'pg_stat_gssapi')
        group by c.oid order by c.oid
      loop
        execute format(
          'create or replace view pg_catalog.%I as select * from (select %s from (%s) r) v where pid is not null %s',
          v.relname, v.columns, rtrim(pg_get_viewdef(v.oid), ';'),
          case v.relname when 'pg_locks' then $filter$${lockFilter}$filter$ else 'order by pid' end);
      end loop;
    end $$`
}
