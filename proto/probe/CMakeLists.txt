# What a node asks its prober, and what that answers.
quorate_module(proto/probe
  SOURCES answer.cpp probe.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text quorate::proto_layout)
