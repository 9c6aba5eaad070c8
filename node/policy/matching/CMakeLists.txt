# The two searches that policies need: a text against a pattern, and approvers to approval rules.
quorate_module(node/policy/matching
  SOURCES assignment.cpp pattern.cpp)
