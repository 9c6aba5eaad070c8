"""What the tests of X.509 roots share: a CA as `openssl ca` runs one, a policy, and OpenSSL's verdicts."""

from policy_text import SERVERS, profile

MEMBERS = "--purpose x509-ca --threshold 2 --members alpha,bravo,charlie"
TERMS = '--subject "O=Corp Example, CN=Root 1" --scope corp.example'

SETTINGS = """[ca]
default_ca = own
[own]
database = index.txt
serial = serial
crlnumber = crlnumber
new_certs_dir = .
certificate = ca.pem
private_key = ca.key
default_md = default
default_days = 90
default_crl_days = 7
policy = names
[names]
commonName = supplied
"""


def make_old_ca(quorum, folder, key="rsa:2048"):
    """Leaves ca.key, ca.pem, ca.crl, good.pem and revoked.pem in the folder."""
    (quorum.folder / folder).mkdir()
    (quorum.folder / folder / "ca.cnf").write_text(SETTINGS)
    quorum.run(f"""set -e; cd {folder}; touch index.txt; echo 80FF >serial; echo 1000 >crlnumber
        openssl req -x509 -newkey {key} -nodes -keyout ca.key -out ca.pem -days 3650 -utf8 \
            -subj '/C=DE/O=Müller, Söhne/CN=Old CA/emailAddress=ca@corp.example'
        for leaf in good revoked; do
            openssl req -newkey ed25519 -nodes -keyout $leaf.key -subj /CN=$leaf.corp.example -out $leaf.csr
            openssl ca -config ca.cnf -batch -in $leaf.csr -out $leaf.pem
        done
        openssl ca -config ca.cnf -revoke revoked.pem -crl_reason keyCompromise
        openssl ca -config ca.cnf -gencrl -out ca.crl""")


def allow_servers(quorum, *roots):
    for root in roots:
        quorum.add_policy(profile(f"{root}-servers", root, "x509", SERVERS) + profile(f"{root}-crl", root, "crl"))


def issues(quorum, root, anchor=None, options=""):
    """A certificate in leaf.pem, which OpenSSL takes under the anchor: the root's own certificate, unless one is named."""
    if anchor is None:
        anchor = f"{root}.pem"
        quorum.run(f"quorate root show {root} --format x509 >{anchor}")
    quorum.run(f"rm -f leaf.*; quorate x509-cert --root {root} --name db.corp.example -V +30d -o leaf.pem {options} && "
               f"openssl verify -CAfile {anchor} -verify_hostname db.corp.example -purpose sslserver leaf.pem")
