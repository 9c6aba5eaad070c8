// step_fill FOLDER COUNT makes the database that step-ca has after it issued so many SSH certificates to step_load. It
// makes the two calls of step-ca's own package that each request causes: one spends the token, one stores the certificate.
package main

import (
	"crypto/rand"
	"encoding/binary"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smallstep/certificates/db"
	"github.com/smallstep/nosql"
	"golang.org/x/crypto/ssh"
)

// So many share a sync.
const writers = 512

func issue(database db.AuthDB, signer ssh.Signer) {
	must(database.UseToken(token("https://127.0.0.1:40000/1.0/ssh/sign")))
	now := uint64(time.Now().Unix())
	certificate := &ssh.Certificate{
		Key: signer.PublicKey(), CertType: ssh.UserCert, KeyId: "load", ValidPrincipals: []string{"alice"},
		ValidAfter: now - 60, ValidBefore: now + 16*3600,
		Permissions: ssh.Permissions{Extensions: map[string]string{
			"permit-X11-forwarding": "", "permit-agent-forwarding": "", "permit-port-forwarding": "", "permit-pty": "", "permit-user-rc": ""}},
	}
	check(binary.Read(rand.Reader, binary.BigEndian, &certificate.Serial))
	check(certificate.SignCert(rand.Reader, signer))
	check(database.(db.CertificateStorer).StoreSSHCertificate(certificate))
}

func main() {
	database := must(db.New(&db.Config{Type: "badgerv2", DataSource: os.Args[1]}))
	signer := must(ssh.NewSignerFromKey(key))
	var left atomic.Int64
	left.Store(must(strconv.ParseInt(os.Args[2], 10, 64)))
	var all sync.WaitGroup
	for i := 0; i < writers; i++ {
		all.Add(1)
		go func() {
			defer all.Done()
			for left.Add(-1) >= 0 {
				issue(database, signer)
			}
		}()
	}
	all.Wait()
	// step-ca collects its value log each minute. What is left undone here would slow it down while it is measured.
	for compactor := database.(*db.DB).DB.(nosql.Compactor); compactor.Compact(0.7) == nil; {
	}
	check(database.Shutdown())
}
