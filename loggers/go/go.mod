// The logger and the faulty network, without hashicorp/raft. The .go files here are copies: edit those
// in the folder above, and run `npm run renew`.
//
// Git must have both, because users install both modules from a git URL. Go then downloads one
// module's own files, follows no link, and ignores that module's `replace` lines.
module lockstep-raft.test/rafttrace

go 1.15
