-- The thresholds and dormant reports, from the export's postings and by brute force.
CREATE TABLE sessions AS SELECT * FROM json_to_recordset(:'sessions') AS s (player text, opened_at timestamptz);
CREATE TABLE players AS SELECT * FROM json_to_recordset(:'players') AS p (id text, segment text);

-- What each entry adds to its player's cash, and to the cash less debt.
CREATE TABLE moves AS
SELECT e.player, e.currency, e.type, e.at, date_bin('15 minutes', e.at, '2000-01-01Z') AS quarter,
    sum(p.amount * ((p.credit ^@ 'player:')::int - (p.debit ^@ 'player:')::int)) AS cash,
    sum(p.amount * ((p.credit ~ '^(player|debt):')::int - (p.debit ~ '^(player|debt):')::int)) AS net
FROM florin.entries e JOIN florin.postings p USING (shard, seq)
WHERE e.player IS NOT NULL GROUP BY e.shard, e.seq;

CREATE TABLE measured AS
SELECT player, currency, quarter, measure, sum(value) AS value
FROM moves,
    LATERAL (SELECT type IN ('deposit', 'withdrawal_confirm', 'withdrawal_return', 'refund', 'chargeback', 'reversal')) AS k (is_payment),
    LATERAL (VALUES
        ('deposits', net, type = 'deposit'),
        ('withdrawals', -net, type IN ('withdrawal_confirm', 'withdrawal_return')),
        ('net_deposits', net, is_payment),
        ('loss', -net, NOT is_payment AND type NOT IN ('correction', 'opening_balance'))
    ) AS m (measure, value, counts)
WHERE counts GROUP BY 1, 2, 3, 4;

CREATE FUNCTION iso(t timestamptz) RETURNS text
RETURN to_char(t AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');

CREATE FUNCTION balance(who text, code text, ending timestamptz) RETURNS numeric
RETURN (SELECT sum(cash) FROM moves WHERE player = who AND currency = code AND at < ending);

CREATE FUNCTION window_sum(who text, code text, what text, days int, last timestamptz) RETURNS numeric
RETURN (SELECT coalesce(sum(value), 0) FROM measured
        WHERE (player, currency, measure) = (who, code, what) AND quarter <= last
            AND (days IS NULL OR quarter >= last - days * interval '24 hours'));

CREATE FUNCTION thresholds(what text, code text, amount numeric, days int, start timestamptz, ending timestamptz)
RETURNS TABLE (player text, currency text, segment text, imported text, reached_at text, sum numeric,
    latest_sum numeric, balance numeric) AS $$
SELECT DISTINCT ON (m.player) m.player, code, segment,
    CASE WHEN EXISTS (SELECT FROM moves WHERE (player, currency, type) = (m.player, code, 'opening_balance'))
        THEN 'yes' ELSE 'no' END,
    iso(t), window_sum(m.player, code, what, days, t),
    window_sum(m.player, code, what, days, date_bin('15 minutes', ending - interval '1 ms', '2000-01-01Z')),
    balance(m.player, code, ending)
FROM measured m JOIN players ON id = m.player,
    unnest(ARRAY[quarter, quarter + days * interval '24 hours' + interval '15 minutes']) AS t
WHERE (m.currency, measure) = (code, what) AND t >= start AND t < ending
    AND window_sum(m.player, code, what, days, t) >= amount
    AND window_sum(m.player, code, what, days, t - interval '15 minutes') < amount
ORDER BY m.player, t
$$ LANGUAGE sql;

CREATE FUNCTION dormant(days int, ending timestamptz)
RETURNS TABLE (player text, currency text, segment text, last_activity text, idle_since text, balance numeric) AS $$
WITH own AS (
    -- The newest activity in the ledger, or else the oldest entry.
    SELECT DISTINCT ON (player) player, CASE WHEN active THEN type ELSE 'none' END AS kind, at
    FROM florin.entries, LATERAL (SELECT type IN ('bet', 'deposit', 'withdrawal')) AS a (active)
    WHERE at < ending ORDER BY player, active DESC, CASE WHEN active THEN -seq ELSE seq END
), latest AS (
    SELECT DISTINCT ON (player) * FROM (
        TABLE own UNION ALL SELECT player, 'session', opened_at FROM sessions WHERE opened_at < ending
    ) AS every ORDER BY player, at DESC, kind = 'session'
)
SELECT DISTINCT l.player, m.currency, segment, kind, iso(l.at), balance(l.player, m.currency, ending)
FROM latest l JOIN moves m USING (player) JOIN players ON id = l.player
WHERE l.at < ending - days * interval '24 hours' AND balance(l.player, m.currency, ending) > 0
ORDER BY 1, 2
$$ LANGUAGE sql;
