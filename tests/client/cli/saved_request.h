// A request on disk, as --save writes it.

#pragma once

#include <filesystem>
#include <string>

#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::cli {

// For a file under the root of a dealt key, valid for an hour from now on.
statement::Statement a_statement();

// Makes the key with ssh-keygen.
std::filesystem::path make_key(const std::filesystem::path& path);

// Asked for by the key; by nobody where that is empty.
statement::Request a_request(const statement::Statement& statement,
                             const std::filesystem::path& key);

void save(const std::filesystem::path& path, const statement::Request& request);

// A root that this home knows already, so that no node has to say which it is.
void pin_root(const std::filesystem::path& home, const std::string& name,
              const std::string& purpose);

// `header.claims.signature` of these claims, signed by nobody.
std::string a_token(const std::string& claims);

}  // namespace quorate::cli
