# A request that waits at a node for approvals, and what an approver signs to decline it.
quorate_module(proto/inbox
  SOURCES letter.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::proto_layout)
