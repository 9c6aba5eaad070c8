//! Two rows of quorate-bench, by the Zcash Foundation's crate: `name microseconds` on each line.

use frost_ed25519 as frost;
use rand_core::OsRng;
use std::{collections::BTreeMap, hint::black_box, time::Instant};

fn measure<T>(name: String, work: impl Fn() -> Result<T, frost::Error>) {
    const TIMES: u32 = 200;
    let began = Instant::now();
    for _ in 0..TIMES {
        black_box(work().expect("honest signers succeed"));
    }
    println!("{name} {}", (began.elapsed() / TIMES).as_secs_f64() * 1e6);
}

fn main() -> Result<(), frost::Error> {
    for (t, n) in [(2, 3), (3, 5), (7, 10)] {
        let (shares, public) =
            frost::keys::generate_with_dealer(n, t, frost::keys::IdentifierList::Default, OsRng)?;
        let mut signers = Vec::new();
        let mut commitments = BTreeMap::new();
        for (id, share) in shares.into_iter().take(t.into()) {
            let key = frost::keys::KeyPackage::try_from(share)?;
            let (nonces, commitment) = frost::round1::commit(key.signing_share(), &mut OsRng);
            commitments.insert(id, commitment);
            signers.push((key, nonces));
        }
        let package = frost::SigningPackage::new(commitments, &[0; 300]);
        let bytes = package.serialize()?;
        let (key, nonces) = &signers[0];
        measure(format!("partial_from_bytes/{t}_of_{n}"), || {
            frost::round2::sign(&frost::SigningPackage::deserialize(&bytes)?, nonces, key)
        });
        let mut partials = BTreeMap::new();
        for (key, nonces) in &signers {
            let partial = frost::round2::sign(&package, nonces, key)?;
            partials.insert(*key.identifier(), partial);
        }
        // It verifies the sum itself.
        measure(format!("aggregate_and_verify/{t}_of_{n}"), || {
            frost::aggregate(&package, &partials, &public)
        });
    }
    Ok(())
}
