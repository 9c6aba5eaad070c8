//! For each line ROOT CHAIN HOST CRL: "ok", or why not. The host - is a client, the CRL - none.

use rustls::client::{danger::ServerCertVerifier, WebPkiServerVerifier};
use rustls::pki_types::{pem::PemObject, CertificateDer, CertificateRevocationListDer, UnixTime};
use rustls::server::WebPkiClientVerifier;

fn judge(root: &str, chain: &str, host: &str, crl: &str) -> Result<(), Box<dyn std::error::Error>> {
    let mut roots = rustls::RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(root)?)?;
    let chain = CertificateDer::pem_file_iter(chain)?.collect::<Result<Vec<_>, _>>()?;
    let crls = match crl {
        "-" => vec![],
        file => CertificateRevocationListDer::pem_file_iter(file)?.collect::<Result<_, _>>()?,
    };
    let ring = rustls::crypto::ring::default_provider().into();
    if host == "-" {
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), ring).with_crls(crls).build()?;
        verifier.verify_client_cert(&chain[0], &chain[1..], UnixTime::now())?;
    } else {
        let verifier = WebPkiServerVerifier::builder_with_provider(roots.into(), ring).with_crls(crls).build()?;
        verifier.verify_server_cert(&chain[0], &chain[1..], &host.try_into()?, &[], UnixTime::now())?;
    }
    Ok(())
}

fn main() {
    for line in std::io::stdin().lines().map(Result::unwrap) {
        let words: Vec<_> = line.split(' ').collect();
        match judge(words[0], words[1], words[2], words[3]) {
            Ok(()) => println!("ok"),
            Err(why) => println!("{why}"),
        }
    }
}
