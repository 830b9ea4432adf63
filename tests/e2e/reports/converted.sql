-- Converted reports, from the export's postings and the rates. It builds on due-diligence.sql.
-- Every rate has the base EUR.
CREATE TABLE rates AS SELECT * FROM json_to_recordset(:'rates') AS r (date date, currency text, rate numeric);

CREATE FUNCTION per_euro(code text, day date) RETURNS numeric
RETURN CASE code WHEN 'EUR' THEN 1 ELSE
    (SELECT rate FROM rates WHERE currency = code AND date BETWEEN day - 7 AND day ORDER BY date DESC LIMIT 1) END;

CREATE FUNCTION exchange(amount numeric, code text, target text, day date) RETURNS numeric
RETURN amount::numeric(80, 40) * per_euro(target, day) / per_euro(code, day);

-- What each entry credits to a class of accounts. A rollback, even of a rollback, has the type of what it undoes.
CREATE TABLE flows AS
SELECT e.at, e.currency, coalesce(oo.type, o.type, e.type) AS type, class,
    sum(p.amount * ((p.credit ^@ class)::int - (p.debit ^@ class)::int)) AS amount
FROM florin.entries e JOIN florin.postings p USING (shard, seq)
    LEFT JOIN florin.entries o ON e.type = 'rollback' AND o.outcome = 'applied'
        AND (o.provider, o.player, o.id) = (e.provider, e.player, e.original)
    LEFT JOIN florin.entries oo ON o.type = 'rollback' AND (oo.provider, oo.player, oo.id) = (o.provider, o.player, o.original),
    unnest(ARRAY['provider:', 'gateway:', 'player:']) AS class
GROUP BY e.shard, e.seq, o.type, oo.type, class;

CREATE FUNCTION moved(account text, kind text, target text, tz text, first date, last date) RETURNS numeric
RETURN (SELECT coalesce(sum(exchange(amount, currency, target, day)), 0)
        FROM flows, LATERAL (SELECT (at AT TIME ZONE tz)::date) AS d (day)
        WHERE class = account AND type LIKE kind AND day BETWEEN first AND last);

CREATE FUNCTION owed(target text, tz text, day date) RETURNS numeric
RETURN (SELECT coalesce(sum(exchange(total, currency, target, day)), 0) FROM (
        SELECT currency, sum(amount) AS total FROM flows
        WHERE class = 'player:' AND (at AT TIME ZONE tz)::date <= day GROUP BY 1) AS balances);

CREATE FUNCTION converted_thresholds(what text, target text, scale int, amount numeric, days int, tz text,
    start timestamptz, ending timestamptz)
RETURNS TABLE (player text, reached_at text, sum numeric, latest_sum numeric, balance numeric) AS $$
WITH own AS MATERIALIZED (
    SELECT player, quarter, exchange(value, currency, target, (quarter AT TIME ZONE tz)::date) AS value
    FROM measured WHERE measure = what
), sums AS (
    SELECT m.player, t, array_agg((
        SELECT round(coalesce(sum(value), 0), scale) FROM own
        WHERE player = m.player AND quarter <= last AND (days IS NULL OR quarter >= last - days * interval '24 hours')
    ) ORDER BY n) AS at
    FROM (SELECT DISTINCT player, unnest(ARRAY[quarter, quarter + days * interval '24 hours' + interval '15 minutes']) AS t FROM own) AS m,
        unnest(ARRAY[t - interval '15 minutes', t, ending - interval '1 ms']) WITH ORDINALITY AS u (last, n)
    WHERE t >= start AND t < ending GROUP BY 1, 2
)
SELECT DISTINCT ON (player COLLATE "C") player, iso(t), at[2], at[3],
    (SELECT round(sum(exchange(cash, currency, target, ((ending - interval '1 ms') AT TIME ZONE tz)::date)), scale)
     FROM moves WHERE moves.player = sums.player AND moves.at < ending)
FROM sums WHERE at[1] < amount AND at[2] >= amount ORDER BY player COLLATE "C", t
$$ LANGUAGE sql;
