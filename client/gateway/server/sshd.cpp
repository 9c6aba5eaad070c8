#include "client/gateway/server/sshd.h"

#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <cerrno>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "platform/os/process.h"
#include "platform/os/this_process.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/ssh/key_text.h"

namespace quorate::gateway {
namespace {

Result<std::string> written_to(const OpenFile& file) {
  ::lseek(file.number(), 0, SEEK_SET);
  return read_all(file, "what `sshd -T` says", 4 * settings::file_limit);
}

std::string last_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

struct ProcessOutput {
  std::string out;
  std::string err;
};

Result<ProcessOutput> run_sshd(const std::vector<std::string>& arguments) {
  QUORATE_TRY(const OpenFile out, temporary_file());
  QUORATE_TRY(const OpenFile err, temporary_file());
  os::Spawning spawning;
  spawning.give(out, STDOUT_FILENO);
  spawning.give(err, STDERR_FILENO);
  spawning.give_no_input();
  pid_t child = -1;
  if (const int error = spawning.run(arguments, child); error != 0) {
    return fail(Code::tool_failed,
                "can't run " + arguments.front() + ": " + std::generic_category().message(error));
  }
  const std::optional<int> status = os::wait_for(child);
  ProcessOutput output;
  QUORATE_TRY(output.out, written_to(out));
  QUORATE_TRY(output.err, written_to(err));
  if (status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return output;
  return fail(Code::tool_failed, "`sshd -T` says: " + last_line(output.err) +
                                     (::geteuid() == 0 ? "" : " (only root may run it)"));
}

// Where systems have it; an ordinary user's PATH lacks these.
std::string path_of_sshd() {
  constexpr const char* usual = "/usr/sbin/sshd";
  constexpr const char* own = "/usr/local/sbin/sshd";
  return ::access(usual, X_OK) != 0 && ::access(own, X_OK) == 0 ? own : usual;
}

std::string format_findings(const SshdFindings& found, const std::string& about) {
  std::string out;
  if (found.doors.empty()) {
    out = "sshd lets nobody in" + about + " without asking the gateway.\n";
  } else {
    out = "sshd lets people in" + about + " without asking the gateway:\n";
    for (const SshdBypass& door : found.doors) {
      out += "\n  " + door.what + "\n";
      for (const std::string& line : door.close) out += "      " + line + "\n";
    }
    out +=
        "\nThe lines under each finding close that way in. sshd uses the first value that it "
        "reads, so put them right below `Match all` in deploy/sshd/quorate.conf.\n";
  }
  if (!found.takes_certificates) {
    out += "No certificate gets anybody in: `TrustedUserCAKeys` names no root.\n";
  }
  return out;
}

using Settings = std::map<std::string, std::string, std::less<>>;
using Words = std::vector<std::string>;

constexpr const char* methods = "AuthenticationMethods publickey";
constexpr const char* keys_file = "AuthorizedKeysFile none";
constexpr const char* principals_file = "AuthorizedPrincipalsFile /nonexistent";
constexpr const char* command_user = "AuthorizedPrincipalsCommandUser quorate-sshd";

std::string first_word(std::string_view line) {
  return in_lower_case(line.substr(0, line.find_first_of(" \t")));
}

template <typename Take>
void for_each_line(std::string_view text, const Take& on_line) {
  while (!text.empty()) on_line(take_until(text, '\n'));
}

// As sshd takes a line apart (argv_split() in its misc.c).
Words words_of(std::string_view text) {
  Words words;
  std::optional<std::string> word;
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    const bool is_blank = quote == 0 && (c == ' ' || c == '\t');
    if (is_blank) {
      if (word) words.push_back(*std::exchange(word, std::nullopt));
      continue;
    }
    if (!word) word.emplace();
    const bool is_escape =
        c == '\\' && (next == '\\' || next == '"' || next == '\'' || (quote == 0 && next == ' '));
    if (is_escape) {
      *word += next;
      ++at;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else {
      *word += c;
    }
  }
  if (word) words.push_back(*std::move(word));
  return words;
}

Settings read_settings(std::string_view text) {
  Settings settings;
  for_each_line(text, [&](std::string_view line) {
    const std::size_t end = std::min(line.find(' '), line.size());
    settings.try_emplace(in_lower_case(line.substr(0, end)),
                         line.substr(std::min(end + 1, line.size())));
  });
  return settings;
}

class Reader {
 public:
  Reader(Settings settings, const SshdCommand& command)
      : settings_(std::move(settings)), command_(command) {}

  SshdFindings read(const SshdReport& report);

 private:
  std::string value(std::string_view key) const {
    const auto found = settings_.find(key);
    return found == settings_.end() ? "none" : found->second;
  }
  bool is_none(std::string_view key) const { return in_lower_case(value(key)) == "none"; }
  bool is_on(std::string_view key) const { return in_lower_case(value(key)) == "yes"; }
  void add(std::string description, Words close) {
    findings_.doors.push_back({std::move(description), std::move(close)});
  }

  Words commands() const;
  bool calls_gateway() const;
  void inspect_methods();
  void inspect_keys();
  void inspect_certificates(std::string_view debugging);
  void inspect_matches(std::string_view debugging);

  Settings settings_;
  const SshdCommand& command_;
  SshdFindings findings_;
};

// One of the ways that `AuthenticationMethods` names is enough to get in.
void Reader::inspect_methods() {
  const Words method_lists = words_of(value("authenticationmethods"));
  if (method_lists != Words{"any"}) {
    for (const std::string& method_list : method_lists) {
      if (("," + method_list + ",").find(",publickey,") == std::string::npos) {
        add("`AuthenticationMethods` accepts `" + method_list + "` without a certificate",
            {methods});
      }
    }
    return;
  }
  constexpr std::array<std::pair<const char*, const char*>, 6> others = {
      {{"passwordauthentication", "a password"},
       {"kbdinteractiveauthentication", "an answer to PAM's questions"},
       {"challengeresponseauthentication", "an answer to PAM's questions"},  // before OpenSSH 8.7
       {"hostbasedauthentication", "host-based authentication"},
       {"gssapiauthentication", "a Kerberos ticket"},
       {"gssapikeyexchange", "a Kerberos ticket"}}};
  std::string enough;
  for (const auto& [key, method] : others) {
    if (!is_on(key) || enough.find(method) != std::string::npos) continue;
    enough += (enough.empty() ? "" : ", or ") + std::string(method);
  }
  if (!enough.empty()) add(enough + " is enough", {methods});
}

void Reader::inspect_keys() {
  const Words files = words_of(value("authorizedkeysfile"));
  if (std::ranges::any_of(files,
                          [](const std::string& file) { return in_lower_case(file) != "none"; })) {
    add("a key in " + value("authorizedkeysfile") + " is enough", {keys_file});
  }
  if (!is_none("authorizedkeyscommand")) {
    add("a key that " + value("authorizedkeyscommand") + " names is enough", commands());
  }
}

// `%` begins what sshd fills in, as `%u` does.
std::string escaped(const std::filesystem::path& path) {
  std::string out;
  for (const char c : path.string()) out += c == '%' ? "%%" : std::string(1, c);
  return out;
}

// Always together and in this order. Some versions of sshd (Debian 12 has one) take the last
// `AuthorizedPrincipalsCommand` before the first `AuthorizedKeysCommand`, be that `none`, and none
// that follows.
Words Reader::commands() const {
  const std::filesystem::path socket =
      command_.socket.empty() ? "/run/quorate-gateway/socket" : command_.socket;
  return {"AuthorizedPrincipalsCommand " +
              ssh::quote_for_sshd(escaped(command_.program)).value_or("/usr/bin/quorate-gateway") +
              " sshd-principals " + ssh::quote_for_sshd(escaped(socket)).value_or("SOCKET") +
              " %u %t %k",
          command_user, "AuthorizedKeysCommand none"};
}

bool Reader::calls_gateway() const {
  const Words arguments = words_of(value("authorizedprincipalscommand"));
  if (arguments.size() != 6 ||
      std::filesystem::path(arguments[0]).filename() != "quorate-gateway" ||
      arguments[1] != "sshd-principals" ||
      Words(arguments.begin() + 3, arguments.end()) != Words{"%u", "%t", "%k"}) {
    return false;
  }
  return command_.socket.empty() ? arguments[2].starts_with('/')
                                 : arguments[2] == escaped(command_.socket);
}

// sshd reads its settings again for a connection, and then sets only those below a `Match`.
bool is_set_by_match(std::string_view debugging, const std::string& key) {
  const std::size_t again = debugging.find("config reprocess config");
  return in_lower_case(debugging).find(" setting " + key, again) != std::string::npos;
}

void Reader::inspect_certificates(std::string_view debugging) {
  findings_.takes_certificates = !is_none("trustedusercakeys");
  if (!findings_.takes_certificates) return;
  const std::string key = "authorizedprincipalsfile";
  if (is_none(key) && is_set_by_match(debugging, key)) {
    add("below a `Match`, `AuthorizedPrincipalsFile none` names the file ~/none: anyone listed in "
        "it gets in with a certificate alone",
        {principals_file});
  } else if (!is_none(key) && value(key) != "/nonexistent") {
    add("anyone listed in " + value(key) + " gets in with a certificate alone", {principals_file});
  }
  if (!calls_gateway()) {
    add(is_none("authorizedprincipalscommand")
            ? "a certificate alone is enough: the gateway is not asked"
            : "`" + value("authorizedprincipalscommand") +
                  "` says who gets in, and not the gateway",
        commands());
  } else if (const std::string user = value("authorizedprincipalscommanduser");
             user != "quorate-sshd" && user != "root") {
    add("whatever else runs as `" + user + "` can write into the gateway's answer", {command_user});
  }
}

// What a `Match all` before all others sets, none of the others can change.
void Reader::inspect_matches(std::string_view debugging) {
  bool is_reading_again = false;  // for a connection: only then the blocks count
  std::string others;
  std::set<std::string, std::less<>> fixed;
  for_each_line(debugging, [&](std::string_view line) {
    constexpr std::string_view match = "checking match for '";
    constexpr std::string_view set = " setting ";
    is_reading_again = is_reading_again || line.find("config reprocess config") != line.npos;
    if (!is_reading_again) return;
    if (const std::size_t at = line.find(match); at != line.npos) {
      const std::string_view criteria =
          line.substr(at + match.size(), line.rfind("' user ") - at - match.size());
      if (first_word(criteria) == "all") return;
      others += (others.empty() ? "`Match " : ", `Match ") + std::string(criteria) + "`";
    } else if (const std::size_t key = line.find(set); key != line.npos && others.empty()) {
      fixed.insert(first_word(line.substr(key + set.size())));
    }
  });
  if (!is_reading_again) {
    return add(
        "this sshd does not list its `Match` blocks: use -C to check each user or host that they "
        "match",
        {});
  }
  if (others.empty()) return;
  Words close = {"Match all"};
  const auto is_fixed = [&](const std::string& line) { return fixed.contains(first_word(line)); };
  for (const char* line : {methods, keys_file, principals_file}) {
    if (!is_fixed(line)) close.emplace_back(line);
  }
  const Words together = commands();
  if (!std::all_of(together.begin(), together.end(), is_fixed)) {
    close.insert(close.end(), together.begin(), together.end());
  }
  if (close.size() == 1) return;
  add(others +
          " can open another way in for connections that it matches (-C "
          "user=NAME,host=NAME,addr=ADDRESS checks one)",
      std::move(close));
}

SshdFindings Reader::read(const SshdReport& report) {
  inspect_methods();
  // Without public keys there are neither keys nor certificates.
  if (is_on("pubkeyauthentication")) {
    inspect_keys();
    inspect_certificates(report.debugging);
  } else {
    findings_.takes_certificates = false;
  }
  if (report.about == SshdReport::About::anybody) inspect_matches(report.debugging);
  return std::move(findings_);
}

}  // namespace

Result<SshdChecked> check_sshd(const SshdCheckParams& options) {
  QUORATE_CHECK(check_file_size(options.file, settings::file_limit));
  std::vector<std::string> arguments = {path_of_sshd(), "-T", "-ddd"};
  if (!options.file.empty()) arguments.insert(arguments.end(), {"-f", options.file});
  std::string about;
  for (const std::string& connection : options.connections) {
    arguments.insert(arguments.end(), {"-C", connection});
    about += (about.empty() ? " for " : ",") + connection;
  }
  QUORATE_TRY(ProcessOutput output, run_sshd(arguments));
  const SshdCommand command{os::own_program(), options.socket};
  QUORATE_TRY(const SshdFindings found,
              open_doors({std::move(output.out), std::move(output.err),
                          options.connections.empty() ? SshdReport::About::anybody
                                                      : SshdReport::About::one_connection},
                         command));
  return SshdChecked{format_findings(found, about), found.doors.empty()};
}

Result<SshdFindings> open_doors(const SshdReport& report, const SshdCommand& command) {
  Settings settings = read_settings(report.settings);
  for (const char* key : {"pubkeyauthentication", "authenticationmethods", "authorizedkeysfile"}) {
    if (!settings.contains(key)) {
      return fail(Code::malformed,
                  std::string("the output of `sshd -T` lacks the setting `") + key + "`");
    }
  }
  return Reader(std::move(settings), command).read(report);
}

namespace asio = boost::asio;
namespace beast = boost::beast;

Result<std::string> principals(const SshdQuestion& question) {
  // A relative one would be found wherever sshd happens to stand.
  if (!question.socket.is_absolute() ||
      question.socket.native().size() >= sizeof(sockaddr_un::sun_path)) {
    return fail(Code::usage,
                "expected the gateway's socket as an absolute path of at most 107 bytes, as in "
                "/run/quorate-gateway/socket");
  }
  const auto unreachable = [&](const boost::system::error_code& error) {
    return fail(Code::unreachable,
                "the gateway at " + question.socket.string() + ": " + error.message());
  };
  boost::system::error_code failed;
  asio::io_context io;
  asio::local::stream_protocol::socket socket(io);
  socket.connect(question.socket.string(), failed);
  if (failed) return unreachable(failed);

  beast::http::request<beast::http::string_body> request(beast::http::verb::post,
                                                         "/v1/ssh/principals", 11);
  request.set(beast::http::field::host, "gateway");
  request.keep_alive(false);
  request.body() = question.user + "\n" + question.type + " " + question.certificate + "\n";
  request.prepare_payload();
  beast::http::write(socket, request, failed);
  if (failed) return unreachable(failed);
  beast::flat_buffer buffer;
  beast::http::response<beast::http::string_body> response;
  beast::http::read(socket, buffer, response, failed);
  if (failed) return unreachable(failed);
  const std::string yes = question.user + "\n";
  const bool is_let_in = response.result() == beast::http::status::ok && response.body() == yes;
  return is_let_in ? yes : std::string();
}

}  // namespace quorate::gateway
