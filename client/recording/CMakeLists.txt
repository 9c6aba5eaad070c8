# A coordinator's events and actions, in a file and out of it again.
quorate_module(client/recording
  SOURCES client_recorder.cpp decode.cpp encode.cpp format.cpp
  PUBLIC quorate::crypto_base quorate::client_coordinator quorate::proto_recording
  PRIVATE quorate::crypto_frost quorate::proto_ceremony quorate::proto_layout quorate::proto_record quorate::proto_signing)
