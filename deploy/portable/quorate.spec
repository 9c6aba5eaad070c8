# One rpm with all programs. script/package defines `staged`, a folder like the archive's, and the version.
Name: quorate
Version: %{quorate_version}
Release: 1
Summary: Certificates and signatures that no single machine can make
License: Apache-2.0, and the licences in /usr/share/doc/quorate/bundled

# The bundled libraries are private, so other packages must not find them.
AutoReqProv: no
Requires: libc.so.6(GLIBC_2.34)(64bit) libstdc++.so.6(GLIBCXX_3.4.29)(64bit) libgcc_s.so.1()(64bit)
Requires: libcrypto.so.3()(64bit) libssl.so.3()(64bit) libz.so.1()(64bit) /usr/bin/ssh-keygen
Recommends: ca-certificates softhsm tzdata /usr/bin/curl
OrderWithRequires: systemd

%global __os_install_post %{nil}
%global _build_id_links none
%global settings quorate.conf quorate-node.conf quorate-gateway.conf quorate-acme.conf quorate-prober.conf

%description
Several nodes each hold one share of a key, and any threshold of them together
make one ordinary SSH or TLS certificate, or a signature of a file. This package
has the client, the node, the gateway, the ACME server, the prober and the
simulator. It starts nothing, and removing it keeps all shares and ledgers.

%install
cp -a "%{staged}" "%{buildroot}/usr"
# Only Debian has these two names.
sed -i 's/\bssh\.service/sshd.service/' "%{buildroot}"/usr/lib/systemd/system/*.service
mv "%{buildroot}/usr/share/zsh/vendor-completions" "%{buildroot}/usr/share/zsh/site-functions"

%post
set -e
if command -v systemd-sysusers >/dev/null; then
  systemd-sysusers %{settings}
  systemd-tmpfiles --create %{settings}
fi
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  systemctl try-restart 'quorate-node@*.service' 'quorate-prober@*.service' quorate-gateway.service quorate-acme.service
fi

%preun
if [ "$1" = 0 ]; then
  if [ -d /run/systemd/system ]; then systemctl stop 'quorate-*'; fi
  rm -f /etc/systemd/system/*.wants/quorate-*
fi

%files
/usr/bin/*
/usr/lib/quorate
/usr/lib/systemd/*/*
/usr/lib/sysusers.d/*
/usr/lib/tmpfiles.d/*
/usr/libexec/quorate
/usr/share/bash-completion/completions/*
/usr/share/doc/*
/usr/share/fish/vendor_completions.d/*
/usr/share/man/man1/*
/usr/share/zsh/site-functions/*
