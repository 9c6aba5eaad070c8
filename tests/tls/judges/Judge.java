// For each line ROOT CHAIN HOST CRL: "ok", or why not. The host - is a client, the CRL - none.

import java.io.FileInputStream;
import java.security.cert.*;
import java.util.Scanner;
import java.util.Set;
import javax.net.ssl.*;
import sun.security.util.HostnameChecker;

class Judge {
  static void judge(String root, String file, String host, String crl) throws Exception {
    var factory = CertificateFactory.getInstance("X.509");
    var anchor = (X509Certificate) factory.generateCertificate(new FileInputStream(root));
    var chain = factory.generateCertificates(new FileInputStream(file)).toArray(new X509Certificate[0]);
    var rules = new PKIXBuilderParameters(Set.of(new TrustAnchor(anchor, null)), null);
    rules.setRevocationEnabled(!crl.equals("-"));
    if (rules.isRevocationEnabled()) {
      var lists = new CollectionCertStoreParameters(factory.generateCRLs(new FileInputStream(crl)));
      rules.addCertStore(CertStore.getInstance("Collection", lists));
    }
    var managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(new CertPathTrustManagerParameters(rules));
    var manager = (X509TrustManager) managers.getTrustManagers()[0];
    if (host.equals("-")) {
      manager.checkClientTrusted(chain, "EC");
    } else {
      manager.checkServerTrusted(chain, "UNKNOWN"); // as in TLS 1.3
      HostnameChecker.getInstance(HostnameChecker.TYPE_TLS).match(host, chain[0]);
    }
  }

  public static void main(String[] arguments) throws Exception {
    for (var in = new Scanner(System.in); in.hasNext(); ) {
      try {
        judge(in.next(), in.next(), in.next(), in.next());
        System.out.println("ok");
      } catch (CertificateException why) {
        System.out.println(why.getMessage().replace('\n', ' '));
      }
    }
  }
}
