-- Fencing for PostgreSQL: the database refuses a leader whose successor has already written.
-- Begin each transaction of a leader with the check:
--
--   BEGIN;
--   SELECT check_token('/db', 7000001);
--   UPDATE ...;
--   COMMIT;

-- The highest token that has written, for each path.
CREATE TABLE fences (
    path  text PRIMARY KEY,
    token bigint NOT NULL
);

CREATE FUNCTION check_token(leader_path text, leader_token bigint) RETURNS void AS $$
BEGIN
    -- The row stays locked until the transaction ends, so no successor can write in between.
    INSERT INTO fences VALUES (leader_path, leader_token)
    ON CONFLICT (path) DO UPDATE SET token = leader_token WHERE fences.token <= leader_token;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'stale token % for %', leader_token, leader_path;
    END IF;
    -- Without a timeout, a leader that pauses before its COMMIT would block its successor.
    SET LOCAL idle_in_transaction_session_timeout = '5s';
END
$$ LANGUAGE plpgsql;
