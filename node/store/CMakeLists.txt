# What a node must not forget, in one SQLite file or one PostgreSQL database, with full durability:
# ceremonies, roots, verdicts, spent commitments, and the rows that the ledger is made of.
quorate_module(node/store
  SOURCES ceremonies.cpp erasable_texts.cpp pages.cpp pending_requests.cpp rate_limit_buckets.cpp releases.cpp roots.cpp
          serials.cpp store.cpp tables.cpp verdicts.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql quorate::proto_encoding quorate::proto_ledger)
