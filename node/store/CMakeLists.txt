# What a node must not forget, in one SQLite file or one PostgreSQL database, with full durability:
# ceremonies, roots, verdicts, spent commitments, and the rows that the ledger is made of.
quorate_module(node/store
  SOURCES buckets.cpp ceremonies.cpp consents.cpp handovers.cpp horizon.cpp letters.cpp marks.cpp newest_verdicts.cpp
          node_cards.cpp pages.cpp postgres_schema.cpp read_ahead.cpp releases.cpp retirements.cpp roots.cpp seen_clients.cpp
          serial_packs.cpp serials.cpp server_certificates.cpp store.cpp tables.cpp texts.cpp verdicts.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql quorate::proto_encoding quorate::proto_ledger)
