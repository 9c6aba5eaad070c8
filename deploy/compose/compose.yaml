# A quorum for trying Quorate out: three nodes and a client in one container, so whoever controls it can sign anything.
# Load the image first (docs/start/containers.md). Then, in this folder:
#
#   docker compose up          # when it says that the quorum is up, go on in another terminal
#   ssh-keygen -q -t ed25519 -N '' -f alice
#   docker compose exec -T quorum quorate ssh-cert - -o - <alice.pub >alice-cert.pub
#   docker compose down        # keeps the roots; --volumes deletes them
services:
  quorum:
    image: localhost/quorate
    pull_policy: never
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    tmpfs: [/tmp]
    volumes:
      - quorum:/var/lib/quorate

volumes:
  quorum:

networks:
  default:
    internal: true
