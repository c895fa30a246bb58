// Replaces the server's own functions for time and randomness. They are replaced in `pg_catalog`,
// so defaults, views, triggers and functions get them too, whatever the search path.

import { fromKeys } from '../../../simulator/data/collections.ts'
import { refusalMark } from '../driver.ts'
import { type ClockField, readClockField, readClockText } from './clock-file.ts'
import { createXidBodies } from './ids.ts'
import { timeKeywords } from './sql.ts'

const refusedFunctions = `pg_sleep pg_sleep_for pg_sleep_until array_shuffle array_sample
  pg_export_snapshot
  pg_cancel_backend pg_terminate_backend pg_postmaster_start_time pg_current_wal_lsn
  pgp_sym_encrypt pgp_sym_encrypt_bytea pgp_pub_encrypt pgp_pub_encrypt_bytea dblink_exec
  dblink_connect`.split(/\s+/)

/** Returns the SQL that makes the replacements, now and after each CREATE EXTENSION. */
export function createCatalogSql(clockFile: string): string {
  const read = (field: ClockField) => readClockField(quote(clockFile), field)
  // Without a clock this must fail, and `exception when others` does not catch an assertion.
  const returnTime = (field: ClockField) =>
    `declare t text := ${readClockText(quote(clockFile), field)}; begin assert t <> ''; return timestamptz 'epoch' + t::int8 * interval '1 us'; end`
  // `random()` is seeded at the start of each session. The salt keeps a client's own seed from
  // repeating UUIDs.
  const hex = `md5(concat(random(), current_setting('lightcone.salt', true)))`
  const createUuid = (digits: string, version: number) =>
    `return overlay(overlay(${digits} placing '${version}' from 13) placing '8' from 17)`
  // A version 7 UUID starts with the time in 1/4096 ms, which must increase within a session.
  const lastTicks = `nullif(current_setting('lightcone.uuid_ticks', true), '')::int8`
  const setTicks = `perform set_config('lightcone.uuid_ticks', greatest(${read('now')} * 512 / 125, ${lastTicks} + 1)::text, false)`
  const shiftedTicks = `${lastTicks} + (extract(epoch from ${shiftMark}) * 4096000)::int8`
  const timeDigits = `overlay(lpad(to_hex(${shiftedTicks}), 15, '0') placing '7' from 13 for 0)`
  const bodies: Record<string, string> = {
    'now transaction_timestamp': returnTime('transactionStart'),
    'statement_timestamp clock_timestamp': returnTime('now'),
    timeofday: `return to_char(clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`,
    pg_backend_pid: `return ${read('session')}`,
    pg_is_in_recovery: `return ${read('isStandby')} = 1`,
    'gen_random_uuid uuidv4 uuid_generate_v4': createUuid(hex, 4),
    'uuid_generate_v1 uuid_generate_v1mc': createUuid(hex, 1),
    uuidv7: `${setTicks}; ${createUuid(`${timeDigits} || left(${hex}, 16)`, 7)}`,
    setseed: `perform set_config('lightcone.salt', ${hex}, false); perform real_setseed($1)`,
    gen_random_bytes: `return substr(decode(string_agg(${hex}, ''), 'hex'), 1, $1) from generate_series(0, $1 / 16)`,
    gen_salt: `return case lower($1) when 'bf' then '$2a$04$' || left(${hex}, 22) else '$1$' || left(${hex}, 8) end`,
    ...createXidBodies(quote(clockFile)),
    // Unlike an exception, a log message cannot be caught.
    ...fromKeys(refusedFunctions, (name) => `raise log '${refusalMark}${name}()'; raise 'refused'`),
  }
  const rows = Object.entries(bodies).flatMap(([names, body]) =>
    names.split(' ').map((name) => `('${name}', ${quote(`begin ${body}; end`)})`),
  )
  const define = (head: string, type: string, value: string) =>
    `create function pg_catalog.${head} returns ${type} stable language sql return ${value};`
  const keywords = Object.entries(timeKeywords).map(([name, type]) =>
    define(`"${name}"()`, type, `now()::${type}`),
  )
  // The server calls a built-in function by its id, without reading its definition, so that one
  // is renamed and a new one takes its name.
  return `
    create procedure pg_catalog.lightcone_replace() language plpgsql as $procedure$
    declare f record;
    begin
      for f in
        select p.oid, proname, pronamespace::regnamespace as space, provolatile,
          replace(body, '${shiftMark}', case pronargs when 0 then 'interval ''0''' else '$1' end) as body,
          pg_get_function_arguments(p.oid) as arguments, pg_get_function_result(p.oid) as result
        from pg_proc p join (values ${rows.join(', ')}) as r (name, body) on proname = name
        where prolang in (select oid from pg_language where lanname in ('internal', 'c'))
          or p.oid < ${firstUserOid}
        order by p.oid
      loop
        if f.oid < ${firstUserOid} then
          execute format('alter function %s rename to %I', f.oid::regprocedure, 'real_' || f.proname);
        end if;
        execute format(
          'create or replace function %s.%I(%s) returns %s %s strict security definer language plpgsql as %L',
          f.space, f.proname, f.arguments, f.result,
          case f.provolatile when 'v' then 'volatile' else 'stable' end, f.body);
      end loop;
    end $procedure$;
    call lightcone_replace();
    create function pg_catalog.lightcone_on_extension() returns event_trigger security definer
      language plpgsql as 'begin call lightcone_replace(); end';
    create event trigger lightcone on ddl_command_end when tag in ('CREATE EXTENSION')
      execute function lightcone_on_extension();
    ${keywords.join('')}
    ${['timestamp', 'timestamptz']
      .map(
        (type) => `alter function age(${type}) rename to real_age;
          ${define(`age(${type})`, 'interval', `age(now()::date::${type}, $1)`)}`,
      )
      .join('')}`
}

const firstUserOid = 16_384
/** Stands for the optional argument of `uuidv7`. */
const shiftMark = '<shift>'

export const quote = (text: string): string => `'${text.replaceAll("'", "''")}'`

export const quoteName = (name: string): string => `"${name.replaceAll('"', '""')}"`
