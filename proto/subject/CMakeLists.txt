# Who somebody is, as a text that verified evidence fills: nodes judge by it, and whoever composes a
# statement must come to the same.
quorate_module(proto/subject
  SOURCES identity.cpp template.cpp
  PUBLIC quorate::crypto_base quorate::proto_request
  PRIVATE quorate::platform_text)
