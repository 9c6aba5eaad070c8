"""Fills a front end's acme.db, as if it had issued many certificates within the last day."""

import contextlib
import pathlib
import sqlite3

DAY_S = 86_400
CERTIFICATES_OF_AN_ACCOUNT = 10


def fill(file: pathlib.Path, count: int) -> None:
    """It must hold a real certificate. The new rows are copies of real ones, with other ids and times."""
    with contextlib.closing(sqlite3.connect(file)) as database, database:
        def copy(table: str, source: str, **changed: str) -> None:
            columns = [changed.get(column[1], f"real.{column[1]}") for column in database.execute(f"PRAGMA table_info({table})")]
            added = database.execute(f"INSERT INTO {table} SELECT {', '.join(columns)}"
                                     f" FROM (SELECT * FROM {table} LIMIT 1) real, {source} new")
            assert added.rowcount > 0, f"{file} has no {table}"

        [[last]] = database.execute("SELECT max(number) FROM orders")
        database.executescript(f"""
            PRAGMA cache_size = -262144;
            CREATE TEMP TABLE issued AS
                WITH RECURSIVE counted(n) AS (VALUES (0) UNION ALL SELECT n + 1 FROM counted WHERE n + 1 < {count})
                SELECT n, randomblob(32) AS id, randomblob((SELECT length(serial) FROM certificates)) AS serial,
                    {DAY_S} - n * {DAY_S} / {count} AS age FROM counted;
            CREATE TEMP TABLE owners (n INTEGER PRIMARY KEY, id BLOB);
            INSERT INTO owners SELECT n, randomblob(32) FROM issued WHERE n <= {count // CERTIFICATES_OF_AN_ACCOUNT};""")
        number, owner = f"{last} + 1 + new.n", f"(SELECT id FROM owners WHERE n = new.n / {CERTIFICATES_OF_AN_ACCOUNT})"
        copy("accounts", "owners", id="new.id")
        copy("account_keys", "owners", thumbprint="new.id", account="new.id")
        copy("orders", "issued", number=number, id="new.id", account=owner, serial="new.serial", ends="real.ends - new.age")
        copy("authorizations", "issued", order_number=number, validated="real.validated - new.age")
        copy("certificates", "issued", number="NULL", serial="new.serial", order_id="new.id", account=owner, names="randomblob(32)",
             **{time: f"real.{time} - new.age" for time in ("valid_after", "valid_before", "due")})
