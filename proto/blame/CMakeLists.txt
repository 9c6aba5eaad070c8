# Proof that a node lied, as a file that convinces whoever reads it.
quorate_module(proto/blame
  SOURCES blame.cpp file.cpp
  PUBLIC quorate::crypto_base quorate::crypto_frost quorate::proto_layout quorate::proto_ceremony quorate::proto_signing
  PRIVATE quorate::proto_ssh)
