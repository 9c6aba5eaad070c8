#include "client/cli/several_files.h"

#include <algorithm>

namespace quorate::cli {
namespace {

// What came of each file: in words as soon as it is known, as JSON in the order of the line.
class Results {
 public:
  Results(const Console& console, const std::vector<std::string>& files)
      : console_(console), files_(files), list_(files.size()), exits_(files.size(), Exit::done) {}

  void done(std::size_t file, const Delivered& delivered) {
    if (console_.style() == Style::text) console_.result(delivered.words, {});
    put(file, delivered.json);
  }

  void failed(std::size_t file, CommandError problem) {
    exits_[file] = problem.exit;
    if (problem.what.find(files_[file]) == std::string::npos) {
      problem.what = files_[file] + ": " + problem.what;
    }
    console_.explain(problem);
    put(file, json_of(problem));
  }

  Exit finish() const {
    if (console_.style() == Style::json) console_.result("", {{"files", list_}});
    const auto failed = std::ranges::find_if(exits_, [](Exit exit) { return exit != Exit::done; });
    return failed == exits_.end() ? Exit::done : *failed;
  }

 private:
  void put(std::size_t file, const Json& what) {
    list_[file] = {{"file", files_[file]}};
    list_[file].update(what);
  }

  const Console& console_;
  const std::vector<std::string>& files_;
  std::vector<Json> list_;
  std::vector<Exit> exits_;
};

}  // namespace

CommandResult<Delivered> sign_wanted(Client& client, const ceremony::EpochRecord& record,
                                     const Credentials& credentials, const Wanted& wanted,
                                     request::Request& request, Overwrite overwrite) {
  Credentials token = credentials;  // and no key
  token.is_left_out = true;
  QUORATE_CHECK(add_evidence(client, wanted.statement, token, request));
  CommandResult<Signature> outcome = sign(client, record, wanted.statement, request, std::nullopt);
  if (wanted.conclude) return wanted.conclude(std::move(outcome));
  QUORATE_TRY(const Signature signature, std::move(outcome));
  return write_out(client, record, wanted.statement, signature,
                   artifact_of(record, wanted.statement, signature, wanted.comment), wanted.target,
                   overwrite);
}

CommandResult<Done> check_several(const std::vector<std::string>& files,
                                  const std::vector<ForOneFile>& options) {
  if (files.size() < 2) return Done{};
  for (const ForOneFile& option : options) {
    if (!option.is_given) continue;
    return usage(option.option + " is for one file, and there are " + std::to_string(files.size()),
                 "give the command once for each file");
  }
  if (std::ranges::find(files, "-") == files.end()) return Done{};
  return usage("-, standard input, stands alone", "give the command once for it");
}

CommandResult<Exit> sign_several(Client& client, const ceremony::EpochRecord& record,
                                 const Credentials& credentials, const SeveralFiles& several) {
  if (credentials.is_left_out) return usage("--unsigned is for requests that --save keeps");
  Results results(console_of(client), several.files);
  Credentials nothing;
  nothing.is_left_out = true;
  std::vector<std::size_t> places;  // on the line, of those that can be asked for
  std::vector<Wanted> all_wanted;
  std::vector<request::Request> requests;
  for (std::size_t i = 0; i < several.files.size(); ++i) {
    CommandResult<Wanted> wanted = several.prepare(several.files[i]);
    if (!wanted) {
      results.failed(i, std::move(wanted).error());
      continue;
    }
    CommandResult<request::Request> request = make_request(client, wanted->statement, nothing);
    if (!request) {
      results.failed(i, std::move(request).error());
      continue;
    }
    places.push_back(i);
    all_wanted.push_back(*std::move(wanted));
    requests.push_back(*std::move(request));
  }
  QUORATE_CHECK(add_key_evidence(client, credentials, requests));
  for (std::size_t i = 0; i < places.size(); ++i) {
    CommandResult<Delivered> delivered =
        sign_wanted(client, record, credentials, all_wanted[i], requests[i], several.overwrite);
    if (delivered) {
      results.done(places[i], *delivered);
    } else {
      results.failed(places[i], std::move(delivered).error());
    }
  }
  return results.finish();
}

}  // namespace quorate::cli
