# What a node does between batches, so that it can run for years: it moves the horizon, and gives pruning,
# erasing and archiving their turns. No clock, no thread.
quorate_module(node/upkeep
  SOURCES upkeep.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql quorate::proto_health quorate::node_archive quorate::node_ledger
         quorate::node_store)
