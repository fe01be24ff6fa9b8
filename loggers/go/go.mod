// The logger and the faulty network, without hashicorp/raft. Go builds all files of a folder and follows
// no link in a download, so this folder has copies. Edit the files above, and then run:
// npx vitest run test/loggers/packages/manifests -u
module lockstep-raft.test/rafttrace

go 1.15
