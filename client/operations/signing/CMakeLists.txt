# From a statement to a signature: the requester's evidence, the nodes' answers, and proofs against those that lie.
quorate_module(client/operations/signing
  SOURCES artifact.cpp blame.cpp crl_files.cpp default_root.cpp failure.cpp file_digest.cpp inboxes.cpp job.cpp krl_from_home.cpp
    pending.cpp request_life.cpp request_signature.cpp saved_request.cpp token.cpp token_command.cpp visiting.cpp
  PUBLIC quorate::client_letters quorate::client_operations_base quorate::proto_request quorate::proto_statement
  PRIVATE quorate::client_handover quorate::platform_process quorate::platform_text quorate::proto_ssh_keygen nlohmann_json::nlohmann_json sodium
    quorate::platform_open_file OpenSSL::Crypto)
