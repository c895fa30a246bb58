// Makes the inputs 'now', 'today', 'tomorrow' and 'yesterday' virtual. Only the server knows whether a
// literal, a parameter or a stored text becomes a time, so the input functions of the time types are
// replaced. An input function takes a C string, which PL/pgSQL cannot declare: it is declared as an
// integer of a pointer's size, and the server's own `textin` reads it.

const timeTypes = ['date', 'time', 'timetz', 'timestamp', 'timestamptz']

function replaceInput(type: string): string {
  const parse = (text: string) =>
    `pg_catalog.${type}_in(textout(${text})${type === 'date' ? '' : ', $2, $3'})`
  return `
    create function pg_catalog.lightcone_${type}_in(int8, oid, int4) returns ${type}
      stable strict language plpgsql as $$
    declare
      input text := lightcone_read_string($1);
      parsed ${type};
    begin
      parsed := ${parse('input')};
      if input !~* 'now|today|tomorrow|yesterday' then return parsed; end if;
      return ${parse('lightcone_resolve_time(input)')};
    end $$;
    update pg_type set typinput = 'lightcone_${type}_in' where oid = '${type}'::regtype;`
}

export const timeInputSql = `
  create function pg_catalog.lightcone_read_string(int8) returns text
    volatile strict language internal as 'textin';
  create function pg_catalog.lightcone_resolve_time(input text) returns text
    stable language plpgsql as $$
  declare
    word text := substring(lower(input) from 'now|today|tomorrow|yesterday');
    days int := case word when 'tomorrow' then 1 when 'yesterday' then -1 else 0 end;
  begin
    if word = 'now' then return to_char(now(), 'YYYY-MM-DD HH24:MI:SS.USOF'); end if;
    return replace(lower(input), word, to_char(now()::date + days, ' YYYY-MM-DD '));
  end $$;
  ${timeTypes.map(replaceInput).join('')}`
