# Statements with their evidence, and the judgement of who asks and who agrees.
quorate_module(proto/request
  SOURCES approval.cpp judgement.cpp request.cpp
  PUBLIC quorate::crypto_base quorate::proto_layout quorate::proto_ssh quorate::proto_statement
  PRIVATE sodium)
