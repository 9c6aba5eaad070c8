// quorate root import: a key that is in use becomes a root, and its file goes last.

#include <algorithm>

#include "client/ceremony_leader/holder.h"
#include "client/cli/root/format_root.h"
#include "client/operations/roots/old_ca.h"
#include "client/operations/roots/refresh.h"
#include "client/home/proposals.h"
#include "client/key_file/destroy.h"
#include "client/key_file/key_file.h"
#include "client/operations/releases/release_key.h"
#include "crypto/base/system_entropy.h"
#include "proto/ceremony/format.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/release.h"

namespace quorate::cli {

using ceremony::EpochRecord;

namespace {

constexpr const char* not_its_key = "the key is not the one that --certificate is for";

struct ImportArguments : DealingOptions {
  OldCaOptions old_ca;
  key_file::Source source;
  bool destroys_key = false;
  bool keeps_key = false;
  bool skips_refresh = false;
};

// Two imports of one key that both come alive are two quorums, and nothing orders them.
CommandResult<Done> check_earlier_imports(Client& client, const ceremony::Proposal& proposal) {
  QUORATE_TRY(const auto earlier, home::Proposals(client.home()).dealt());
  for (const home::Proposals::Dealt& first : earlier) {
    if (first.proposal.root_id() != proposal.root_id() ||
        ceremony_leader::may_import_again(first.proposal, {}, proposal))
      continue;
    const Identities members = identities_of(first.proposal.target);
    QUORATE_TRY(const auto answers,
                ask_step(client, members, ceremony::ask::Open{encode(first.proposal), {}}));
    std::vector<layout::Signed> aborts;
    for (const StepAnswer& answer : answers)
      aborts.insert(aborts.end(), answer.evidence.begin(), answer.evidence.end());
    if (ceremony_leader::may_import_again(first.proposal, aborts, proposal)) continue;
    return command_error(
        {Code::root_exists, "this key was dealt to " + names_of(client.roster(), members) +
                                " before, who may be able to sign with it"},
        "finish that import, then reshare; or end it: quorate root reject " +
            ceremony::short_id(id(first.proposal)));
  }
  return Done{};
}

// What is asked for, and what the nodes said before anything was done.
struct Import {
  RootParams params;
  Identities members;
  std::optional<OldCa> ca;
  Survey survey;
  std::optional<EpochRecord> known;  // the root of that name: an earlier run has come so far

  bool is_rsa() const { return ca && ca->modulus_bits != 0; }
};

// `dealer` is the key itself, unless that is RSA. Old revocations come first: from the root's first
// second on, whoever may ask for a CRL gets one.
CommandResult<ceremony::Proposal> prepare_import(Client& client, const Import& job,
                                                 const ed25519::Point& dealer) {
  const RootParams& params = job.params;
  const ceremony_leader::NewRoot root{
      params.name, params.purpose, params.threshold, job.members, ceremony_leader::operators_life_s,
      params.terms};
  const ceremony_leader::ProposalBounds beyond = job.survey.beyond(params.name, job.members);
  SystemEntropy entropy;
  QUORATE_TRY(ceremony::Proposal proposal,
              job.is_rsa() ? propose_rsa(root, {job.ca->modulus_bits, dealer, job.ca->root_id},
                                         beyond, now_s(), entropy)
                           : propose_import(root, dealer, beyond, now_s(), entropy));
  if (job.ca && job.ca->root_id != proposal.root_id()) return usage(not_its_key);
  if (job.known &&
      (job.known->root_id() != proposal.root_id() || job.known->terms != params.terms)) {
    return usage("there is a root " + params.name + " already, with another key" +
                     (job.ca ? " or other terms" : ""),
                 "choose another name");
  }
  QUORATE_TRY(const std::vector<EpochRecord> all, client.known_roots().list());
  for (const EpochRecord& other : all) {
    if (!job.known && other.root_id() == proposal.root_id())
      return command_error({Code::root_exists, "this key is the root " + other.root + " already"});
  }
  if (!job.known) QUORATE_CHECK(check_earlier_imports(client, proposal));
  announce_terms(console_of(client), params.terms);

  if (job.ca && !job.ca->revoked.serials.empty()) {
    OldRevocations revoked = job.ca->revoked;
    revoked.members = job.members;
    QUORATE_CHECK(enter_old_revocations(client, revoked));
  }
  return proposal;
}

CommandResult<Done> import_rsa_file(Client& client, const Import& job,
                                    const key_file::Source& source) {
  QUORATE_TRY(const std::optional<rsa::PrivateKey> key, key_file::read_rsa(source));
  if (!key || ceremony::rsa_root_id(key->modulus()) != job.ca->root_id) return usage(not_its_key);
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey dealer, job.known ? ed25519::SigningKey::draw(entropy)
                                                          : local_dealer(client, job.params.name));
  QUORATE_TRY(const ceremony::Proposal proposal, prepare_import(client, job, dealer.public_key()));
  const auto deal = [&](const ceremony::Proposal& led,
                        const std::vector<layout::Signed>& messages) {
    return ceremony_leader::deal_rsa({led, messages}, {dealer, &*key}, entropy);
  };
  if (!job.known)
    QUORATE_CHECK(lead_and_deal(client, job.survey, proposal, job.params.signers, deal));
  return Done{};
}

// The members' randomness takes the place of the importer's, and each shows that it can open its share.
// Returns only when every member that was asked for has said, on its own channel, that it has one.
CommandResult<EpochRecord> settle_import(Client& client, const Import& job,
                                         const ImportArguments& arguments) {
  const RootParams& params = job.params;
  const Identities& members = job.members;
  QUORATE_TRY(Survey survey, take_survey(client));
  QUORATE_TRY(const ceremony_leader::Base base, find_base(client, survey, params.name));
  if (!base.is_imported || base.record.purpose != params.purpose ||
      !has_members(base.record.members, params.threshold, members)) {
    return usage(
        "there is a root " + params.name + " already, of another purpose, threshold or members",
        "`quorate root show " + params.name + "` shows it");
  }
  const bool is_settled = std::ranges::all_of(members, [&](const auto& node) {
    return survey.has_share(node, base.record) &&
           (arguments.skips_refresh ||
            (survey.root_at(node, base.record)->life.kind & ceremony::imported_bit) != 0);
  });
  if (is_settled) return base.record;
  CommandResult<EpochRecord> refreshed = refresh_root(client, survey, base, std::nullopt);
  if (!refreshed) {
    refreshed.error().next =
        "the root signs, and the key file is untouched: `quorate root refresh " + params.name +
        "`, then the same command once more";
    if (base.record.rsa) refreshed.error().next += "; or --no-refresh, where it can't be refreshed";
  }
  return refreshed;
}

CommandResult<Done> introduce_key(const Console& console, const ImportArguments& arguments,
                                  const key_file::Key& key) {
  const std::string file = arguments.source.file.string();
  console.warn(file + " holds the " + key.format + " key " +
               (key.name.empty() ? "" : key.name + ", ") +
               ssh::PublicKey::of(key.public_key).fingerprint());
  if (key.holds_other_keys && !arguments.keeps_key) {
    return usage(file + " holds other secret keys too, which would be destroyed with it",
                 "say --keep-key, and delete this one key with its own tool afterwards");
  }
  return check_past(arguments.params.purpose, key.format);
}

CommandResult<Done> import_ed25519_file(Client& client, const Import& job,
                                        const ImportArguments& arguments) {
  QUORATE_TRY(const key_file::Key key, key_file::read(arguments.source));
  QUORATE_CHECK(introduce_key(console_of(client), arguments, key));
  QUORATE_TRY(const ceremony::Proposal proposal, prepare_import(client, job, key.public_key));
  const auto deal = [&](const ceremony::Proposal& led, const std::vector<layout::Signed>& hellos) {
    SystemEntropy entropy;
    return ceremony_leader::deal_key(led, hellos, ed25519::SigningKey(key.seed), entropy);
  };
  QUORATE_TRY(const EpochRecord dealt,
              job.known ? *job.known
                        : lead_and_deal(client, job.survey, proposal, job.params.signers, deal));
  QUORATE_CHECK(keep_public_file(client, dealt, key.public_file));
  return Done{};
}

std::filesystem::file_time_type written_at(const Path& file) {
  std::error_code ignored;  // then it is the earliest time
  return std::filesystem::last_write_time(file, ignored);
}

CommandResult<bool> end_key_file(const Console& console, const ImportArguments& arguments,
                                 std::filesystem::file_time_type read_at) {
  const std::string file = arguments.source.file.string();
  if (file.empty()) {
    console.warn(
        "the key at the dealer's still signs alone: destroy it, and switch the old signer "
        "off");
    return false;
  }
  if (arguments.keeps_key ||
      !console.confirm({"Every member has its share: " + file + " is not needed any more.\n",
                        "destroy", arguments.destroys_key})) {
    console.warn(file + " is kept, and signs alone; the same command with --destroy-key ends that");
    return false;
  }
  if (written_at(file) != read_at) {
    return command_error({Code::io, file + " was changed meanwhile, and is left alone"},
                         "the root signs; the same command reads the file again");
  }
  QUORATE_TRY(const key_file::Destroyed destroyed, key_file::destroy(arguments.source.file));
  console.warn(destroyed.file.string() + " is overwritten and removed" +
               (destroyed.other_links > 0 ? "; its other hard links hold zeros now" : "") +
               ". Out of reach are copies, backups, an agent or keyring that has the key, and old "
               "blocks of a flash"
               " disk or of a file system that copies on write. Switch the old signer off.");
  return true;
}

CommandResult<Done> check_key_source(const ImportArguments& arguments) {
  const bool is_here = !arguments.source.file.empty();
  if (is_here == (arguments.dealt || !arguments.dealer.empty()))
    return usage("say where the key is",
                 "either --from FILE, or --dealer KEY for a machine without a network");
  if (!is_here && arguments.destroys_key) return usage("--destroy-key is for the file of --from");
  if (is_here && arguments.destroys_key == arguments.keeps_key &&
      (arguments.keeps_key || !has_terminal())) {
    return usage("say what becomes of the key file",
                 "either --destroy-key or --keep-key; at a terminal you are asked");
  }
  return Done{};
}

CommandResult<Import> plan_import(Client& client, const ImportArguments& arguments) {
  Import job{};
  QUORATE_TRY(job.params, root_params(arguments));
  QUORATE_TRY(job.members, identities_of(client.roster(), job.params.members, "--members"));
  QUORATE_TRY(job.ca, read_old_ca(console_of(client), arguments.old_ca, arguments));
  if (job.ca) job.params.terms = job.ca->terms;
  QUORATE_TRY(job.survey, take_survey(client));
  QUORATE_CHECK(check_present(client, job.survey, job.members,
                              "an import needs every member; the key file is untouched"));
  QUORATE_CHECK(client.learn_roots(job.survey.answers));
  if (auto known = client.known_roots().find(job.params.name)) job.known = *std::move(known);
  return job;
}

// Until the members have their shares. Nothing: it waits for a dealer without a network.
CommandResult<std::optional<Import>> share_key(Client& client, const ImportArguments& arguments) {
  if (arguments.dealt) {
    QUORATE_TRY(const EpochRecord dealt, lead_dealt(client, arguments.params.name,
                                                    ceremony::Kind::import, *arguments.dealt));
    return std::optional(
        Import{{dealt.root, dealt.purpose, dealt.members.threshold, {}, arguments.params.signers},
               identities_of(dealt.members),
               {},
               {},
               dealt});
  }
  QUORATE_TRY(Import job, plan_import(client, arguments));
  if (!arguments.dealer.empty()) {
    QUORATE_TRY(const ed25519::Point dealer, typed_dealer(arguments.dealer));
    QUORATE_TRY(const ceremony::Proposal proposal, prepare_import(client, job, dealer));
    if (!job.known) {
      QUORATE_TRY(job.known, lead_to_dealer(client, job.survey, proposal, job.params.signers));
    }
    if (!job.known) return std::optional<Import>();
  } else if (!job.known || !key_file::is_overwritten(arguments.source.file)) {
    QUORATE_CHECK(job.is_rsa() ? import_rsa_file(client, job, arguments.source)
                               : import_ed25519_file(client, job, arguments));
  }
  return std::optional(std::move(job));
}

CommandResult<Exit> run_import(const ImportArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_CHECK(check_key_source(arguments));
  if (!arguments.source.file.empty()) QUORATE_CHECK(protect_secrets(console));
  QUORATE_TRY(Client client, Client::open(common, console));
  const auto read_at = written_at(arguments.source.file);
  QUORATE_TRY(const std::optional<Import> job, share_key(client, arguments));
  if (!job) return Exit::done;
  const RootParams& params = job->params;
  QUORATE_TRY(const EpochRecord record, settle_import(client, *job, arguments));
  QUORATE_CHECK(certify_new_root(client, record, params.signers));
  console.warn("each member signs once its policy.toml has a profile for " + params.name);
  QUORATE_TRY(const bool is_destroyed, end_key_file(console, arguments, read_at));
  Json json = json_of(client, record);
  json["key_destroyed"] = is_destroyed;
  console.result(format_root(client, record), json);
  return Exit::done;
}

}  // namespace

void add_root_import(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(
      root, "import", "Share a key or a CA that is in use: its public key stays",
      "  quorate root import releases --purpose file --threshold 2 --members "
      "alpha,bravo,charlie \\\n"
      "      --from ~/.ssh/release_key\n"
      "  quorate root import tls --purpose x509-ca --threshold 2 --members alpha,bravo,charlie \\\n"
      "      --certificate ca.pem --old-crl ca.crl --from ca.key");
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  const auto arguments = std::make_shared<ImportArguments>();
  add_dealing_options(
      command, *arguments,
      "ssh-user-ca, ssh-host-ca, file, access, apt, git, sums, rpm, minisign, nix or x509-ca");
  add_old_ca_options(command, arguments->old_ca);
  add_path(command,
           {"--from", "the private key: OpenSSH, PKCS#1, PKCS#8, OpenPGP, minisign or Nix", "FILE"},
           Need::optional, arguments->source.file);
  add_path(command, {"--passphrase-file", "holds its passphrase; else you are asked", "FILE"},
           arguments->source.passphrase_file);
  add_text(command, {"--subkey", "which key of an OpenPGP file", "FINGERPRINT"}, Need::optional,
           arguments->source.choice);
  add_flag(command,
           {"--destroy-key", "overwrite and remove the file when every member has its share"},
           arguments->destroys_key);
  add_flag(command,
           {"--no-refresh", "keep the shares as they were dealt: for RSA shares inside a token"},
           arguments->skips_refresh);
  add_flag(command, {"--keep-key", "leave the file as it is"}, arguments->keeps_key);

  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_import(*arguments, all, console);
  });
}

}  // namespace quorate::cli
