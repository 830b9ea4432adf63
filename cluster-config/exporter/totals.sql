-- The tables and views of `florinctl export --totals`. No rule of the ledger is repeated here: the
-- node says what each entry adds, and this only sums and converts. Days and weeks follow the
-- session's TimeZone.
--
-- An exporter runs this file again if its SQL_VERSION is above the stored one. So each statement
-- must be safe to repeat.

SET LOCAL client_min_messages = warning; -- no notice for each table that exists

CREATE TABLE IF NOT EXISTS totals_version (version integer);

-- A key that does not apply is ''.
CREATE TABLE IF NOT EXISTS totals (
    at timestamptz, shard text,
    player text COLLATE "C", currency text COLLATE "C", provider text COLLATE "C",
    game text COLLATE "C", gateway text COLLATE "C", campaign text COLLATE "C", segment text,
    bets numeric, wins numeric, promo_wins numeric, jackpot_wins numeric, adjustments numeric,
    shortfalls numeric, bonus_bets numeric, bonus_wins numeric, converted numeric,
    bonus_cost numeric, deposits numeric, withdrawals numeric, refunds numeric, chargebacks numeric,
    unallocated numeric, corrections numeric, migrations numeric, bet_count bigint,
    win_count bigint, deposit_count bigint, withdrawal_count bigint,
    ggr numeric GENERATED ALWAYS AS (bets - wins) STORED,
    ngr numeric GENERATED ALWAYS AS (bets - wins - promo_wins - bonus_cost) STORED,
    cash_revenue numeric
        GENERATED ALWAYS AS (bets - bonus_bets - wins - promo_wins + bonus_wins) STORED,
    PRIMARY KEY (at, shard, player, currency, provider, game, gateway, campaign));
CREATE INDEX IF NOT EXISTS totals_of_player ON totals (player, at);
CREATE INDEX IF NOT EXISTS totals_payments ON totals (player, at) WHERE provider = '';

-- The last entry of each quarter-hour, so that the export can step back after a restore. In a
-- shard's oldest row, first_hash is that of entry 1, and identifies the ledger.
CREATE TABLE IF NOT EXISTS totals_position (
    shard text, at timestamptz, seq bigint, hash text, entry_at timestamptz, first_hash text,
    PRIMARY KEY (shard, at));
CREATE TABLE IF NOT EXISTS player_events (
    n bigint GENERATED ALWAYS AS IDENTITY, shard text, type text, at timestamptz,
    player text COLLATE "C", segment text, name text, value text, since timestamptz);
CREATE INDEX IF NOT EXISTS player_events_of_player ON player_events (player, name, since);
CREATE TABLE IF NOT EXISTS player_events_position (shard text PRIMARY KEY, cursor text);

-- A publication refuses to delete from a table without a key. Release 2.0.0 made these two without.
DO $$ BEGIN
    IF to_regclass('totals_version_pkey') IS NULL THEN
        ALTER TABLE totals_version ADD PRIMARY KEY (version);
    END IF;
    IF to_regclass('player_events_pkey') IS NULL THEN
        ALTER TABLE player_events ADD PRIMARY KEY (n);
    END IF;
END $$;

-- Analysts may have put their own rates there, which rates_replace would delete.
DO $$ BEGIN
    IF to_regclass('rates') IS NOT NULL AND to_regprocedure('rates_replace(jsonb)') IS NULL THEN
        RAISE 'the schema % already has a table rates; rename it, because the export needs that name',
            current_schema();
    END IF;
END $$;

-- On `date`, one unit of `base` costs `rate` units of `currency`.
CREATE TABLE IF NOT EXISTS rates (
    date date, base text COLLATE "C", currency text COLLATE "C", rate numeric,
    PRIMARY KEY (date, base, currency));

-- The operator fills this from the aggregator's catalogue.
CREATE TABLE IF NOT EXISTS games (
    provider text COLLATE "C", game text COLLATE "C", studio text, category text,
    PRIMARY KEY (provider, game));

-- Adds a page that follows entry _seq. Returns the number of its entries, and the Unix time of its
-- last. Without a page, or if a reset of the clock has moved entry _seq, drops the last quarter-hour
-- instead. Returns nulls then, and if another exporter has moved the position.
CREATE OR REPLACE FUNCTION totals_add(_shard text, _seq bigint, _page jsonb,
                                      OUT added integer, OUT last_s bigint)
LANGUAGE plpgsql AS $$
DECLARE
    last totals_position;
BEGIN
    PERFORM pg_advisory_xact_lock(hashtext('florin totals'), hashtext(_shard));
    SELECT * INTO last FROM totals_position WHERE shard = _shard ORDER BY at DESC LIMIT 1;
    IF coalesce(last.seq, 0) <> _seq THEN
        RETURN;
    ELSIF _page IS NULL OR (_page->>'prev_at')::timestamptz <> last.entry_at THEN
        DELETE FROM totals WHERE at = last.at AND shard = _shard;
        DELETE FROM totals_position WHERE at = last.at AND shard = _shard;
        RETURN;
    END IF;
    added := jsonb_array_length(_page->'entries');
    last_s := floor(extract(epoch FROM (_page->'entries'->-1->>'at')::timestamptz));
    WITH page AS (
        SELECT greatest(last.at, date_bin('15 min', max(at) OVER (ORDER BY seq), 'epoch')) AS quarter,
               *
        FROM jsonb_to_recordset(_page->'entries') AS entry(
            seq bigint, at timestamptz, hash text, segment text,
            player text, currency text, provider text, game text, gateway text, campaign text,
            bets numeric, wins numeric, promo_wins numeric, jackpot_wins numeric,
            adjustments numeric, shortfalls numeric, bonus_bets numeric, bonus_wins numeric,
            converted numeric, bonus_cost numeric, deposits numeric, withdrawals numeric,
            refunds numeric, chargebacks numeric, unallocated numeric, corrections numeric,
            migrations numeric, bet_count bigint, win_count bigint, deposit_count bigint,
            withdrawal_count bigint)
    ), moved AS (
        INSERT INTO totals_position
        SELECT DISTINCT ON (quarter) _shard, quarter, seq, hash, at,
               first_value(hash) OVER (ORDER BY seq)
        FROM page ORDER BY quarter, seq DESC
        ON CONFLICT (shard, at) DO UPDATE
        SET seq = excluded.seq, hash = excluded.hash, entry_at = excluded.entry_at
    )
    INSERT INTO totals AS t
    SELECT quarter, _shard,
        coalesce(player, ''), coalesce(currency, ''), coalesce(provider, ''), coalesce(game, ''),
        coalesce(gateway, ''), coalesce(campaign, ''), coalesce(segment, ''),
        coalesce(sum(bets), 0), coalesce(sum(wins), 0), coalesce(sum(promo_wins), 0),
        coalesce(sum(jackpot_wins), 0), coalesce(sum(adjustments), 0), coalesce(sum(shortfalls), 0),
        coalesce(sum(bonus_bets), 0), coalesce(sum(bonus_wins), 0), coalesce(sum(converted), 0),
        coalesce(sum(bonus_cost), 0), coalesce(sum(deposits), 0), coalesce(sum(withdrawals), 0),
        coalesce(sum(refunds), 0), coalesce(sum(chargebacks), 0), coalesce(sum(unallocated), 0),
        coalesce(sum(corrections), 0), coalesce(sum(migrations), 0), coalesce(sum(bet_count), 0),
        coalesce(sum(win_count), 0), coalesce(sum(deposit_count), 0),
        coalesce(sum(withdrawal_count), 0)
    FROM page WHERE currency IS NOT NULL GROUP BY 1, 3, 4, 5, 6, 7, 8, 9
    ON CONFLICT ON CONSTRAINT totals_pkey DO UPDATE SET
        bets = t.bets + excluded.bets, wins = t.wins + excluded.wins,
        promo_wins = t.promo_wins + excluded.promo_wins,
        jackpot_wins = t.jackpot_wins + excluded.jackpot_wins,
        adjustments = t.adjustments + excluded.adjustments,
        shortfalls = t.shortfalls + excluded.shortfalls,
        bonus_bets = t.bonus_bets + excluded.bonus_bets,
        bonus_wins = t.bonus_wins + excluded.bonus_wins,
        converted = t.converted + excluded.converted,
        bonus_cost = t.bonus_cost + excluded.bonus_cost, deposits = t.deposits + excluded.deposits,
        withdrawals = t.withdrawals + excluded.withdrawals, refunds = t.refunds + excluded.refunds,
        chargebacks = t.chargebacks + excluded.chargebacks,
        unallocated = t.unallocated + excluded.unallocated,
        corrections = t.corrections + excluded.corrections,
        migrations = t.migrations + excluded.migrations,
        bet_count = t.bet_count + excluded.bet_count, win_count = t.win_count + excluded.win_count,
        deposit_count = t.deposit_count + excluded.deposit_count,
        withdrawal_count = t.withdrawal_count + excluded.withdrawal_count;
END $$;

-- Adds a page that follows _cursor. Without a page, starts the shard's events again. Returns
-- whether there may be more.
CREATE OR REPLACE FUNCTION player_events_add(_shard text, _cursor text, _page jsonb) RETURNS boolean
LANGUAGE plpgsql AS $$
BEGIN
    IF _page->>'next' = _cursor THEN
        RETURN false;
    END IF;
    INSERT INTO player_events_position VALUES (_shard, '') ON CONFLICT DO NOTHING;
    UPDATE player_events_position SET cursor = coalesce(_page->>'next', '')
    WHERE shard = _shard AND cursor = _cursor;
    IF NOT FOUND THEN
        RETURN true;
    ELSIF _page IS NULL THEN
        DELETE FROM player_events WHERE shard = _shard;
        RETURN true;
    END IF;
    INSERT INTO player_events (shard, type, at, player, segment, name, value, since)
    SELECT _shard, type, "timestamp", data->>'player', coalesce(segment, ''),
           data->>'name', data->>'value', (data->>'since')::timestamptz
    FROM jsonb_to_recordset(_page->'events')
        AS event(type text, "timestamp" timestamptz, segment text, data jsonb);
    RETURN (_page->'more')::boolean;
END $$;

-- Makes `rates` equal to the list, and writes only what differs.
CREATE OR REPLACE FUNCTION rates_replace(_rates jsonb) RETURNS void LANGUAGE sql
BEGIN ATOMIC
    SELECT pg_advisory_xact_lock(hashtext('florin rates'));
    WITH listed AS (
        SELECT * FROM jsonb_to_recordset(_rates) AS r(date date, base text, currency text, rate numeric)
    ), dropped AS (
        DELETE FROM rates r WHERE NOT EXISTS (
            SELECT FROM listed l WHERE (l.date, l.base, l.currency) = (r.date, r.base, r.currency))
    )
    INSERT INTO rates SELECT * FROM listed EXCEPT SELECT * FROM rates
    ON CONFLICT (date, base, currency) DO UPDATE SET rate = excluded.rate;
END;

-- The price of one `source` in `target`. It chooses among the rates as the reports do
-- (api/backend/conversion.c). A missing rate is an error, because sum() would pass over a null.
CREATE OR REPLACE FUNCTION exchange_rate(source text, target text, day date) RETURNS numeric
LANGUAGE plpgsql STABLE STRICT SET search_path FROM CURRENT AS $$
DECLARE
    price numeric;
BEGIN
    IF source = target THEN
        RETURN 1;
    END IF;
    WITH pairs AS (
        SELECT DISTINCT ON (sold, bought) sold, bought, factor FROM rates r, LATERAL (VALUES
            (r.currency, r.base, 1::numeric(41, 40) / r.rate, 1), (r.base, r.currency, r.rate, 2)
        ) p(sold, bought, factor, rank)
        WHERE r.date BETWEEN day - 7 AND day ORDER BY sold, bought, r.date DESC, rank
    )
    SELECT a.factor * coalesce(b.factor, 1) INTO price
    FROM pairs a LEFT JOIN pairs b ON b.sold = a.bought AND b.bought = target
    WHERE a.sold = source AND target IN (a.bought, b.bought) ORDER BY a.bought <> target, a.bought LIMIT 1;
    IF NOT FOUND THEN
        RAISE 'no rate between % and % on % or in the 7 days before', source, target, day
            USING HINT = 'Import the rates with `florinctl rates import`, and export again.';
    END IF;
    RETURN price;
END $$;

-- A value holds until the next `since`. Of two with the same `since`, the later one counts.
CREATE OR REPLACE VIEW player_labels AS
SELECT player, name, value, since,
       lead(since, 1, 'infinity') OVER (PARTITION BY player, name ORDER BY since) AS until
FROM (SELECT DISTINCT ON (player, name, since) player, name, value, since FROM player_events
      WHERE type = 'player.labeled' ORDER BY player, name, since, n DESC) latest;

-- A migrated player may have deposited in the previous wallet, so has no first deposit.
CREATE OR REPLACE VIEW players AS
SELECT player, segment, created_at, migrated,
       CASE WHEN NOT migrated THEN first_at END AS first_deposit_at
FROM (SELECT player, max(segment) AS segment, min(at) FILTER (WHERE name IS NULL) AS created_at
      FROM player_events GROUP BY player) created
LEFT JOIN (SELECT player, value = 'yes' AS labeled FROM player_labels
           WHERE name = 'migrated' AND until = 'infinity') latest USING (player)
LEFT JOIN (SELECT player, min(at) FILTER (WHERE deposit_count > 0) AS first_at,
                  bool_or(migrations <> 0) AS opened
           FROM totals WHERE provider = '' GROUP BY player) paid USING (player),
LATERAL (SELECT coalesce(labeled OR opened, false) AS migrated) m;

CREATE OR REPLACE VIEW labeled_totals AS SELECT *, NULL::text AS label FROM totals WHERE false;
CREATE OR REPLACE FUNCTION totals_by(label_name text) RETURNS SETOF labeled_totals LANGUAGE sql STABLE
BEGIN ATOMIC
    SELECT t.*, l.value FROM totals t LEFT JOIN player_labels l
        ON l.name = label_name AND l.player = t.player AND t.at >= l.since AND t.at < l.until;
END;

-- Of the `players` whose first deposit was in `cohort`, `active` have bet in `period`. Periods are
-- compared as dates, because in some zones a day begins at 01:00.
CREATE OR REPLACE FUNCTION retention(unit text, since timestamptz)
RETURNS TABLE (cohort date, segment text, period date, players bigint, active bigint)
LANGUAGE sql STABLE
BEGIN ATOMIC
    WITH members AS (
        SELECT player, segment, date_trunc(unit, first_deposit_at)::date AS cohort FROM players
        WHERE first_deposit_at >= date_trunc(unit, since)
    ), actives AS (
        SELECT m.cohort, m.segment, period, count(*) AS active FROM members m
        JOIN (SELECT DISTINCT player, date_trunc(unit, at)::date AS period FROM totals
              WHERE bet_count > 0 AND at >= date_trunc(unit, since)) bet USING (player)
        GROUP BY 1, 2, 3
    )
    SELECT cohort, segment, period::date, size, coalesce(active, 0)
    FROM (SELECT cohort, segment, count(*) AS size FROM members GROUP BY 1, 2) cohorts
    CROSS JOIN generate_series(cohort::timestamp, (SELECT max(at)::timestamp FROM totals),
                               ('1 ' || unit)::interval) period
    LEFT JOIN actives USING (cohort, segment, period);
END;

-- Payouts before which the player staked less cash than was deposited.
CREATE OR REPLACE FUNCTION little_play(days integer)
RETURNS TABLE (at timestamptz, player text, segment text, currency text, withdrawals numeric,
               deposits numeric, cash_bets numeric)
LANGUAGE sql STABLE
BEGIN ATOMIC
    SELECT w.at, w.player, w.segment, w.currency, w.withdrawals, p.deposits, p.cash_bets
    FROM totals w, LATERAL (
        SELECT sum(t.deposits) AS deposits, sum(t.bets - t.bonus_bets) AS cash_bets FROM totals t
        WHERE t.player = w.player AND t.currency = w.currency
          AND t.at BETWEEN w.at - make_interval(days => days) AND w.at) p
    WHERE w.provider = '' AND w.withdrawal_count > 0 AND p.cash_bets < p.deposits;
END;
