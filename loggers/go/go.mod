// The logger and the faulty network, without hashicorp/raft. The .go files here are copies: edit those
// in the folder above, and run `npm run renew`.
//
// Git must have both, because users install both modules from a git URL. Go then downloads one
// module's own files, follows no link, and ignores that module's `replace` lines.
//
// The version stays at 1.15, as in MIT's labs. Go would raise a lab's go.mod to a higher one, and that
// changes the meaning of its loops.
module lockstep-raft.test/rafttrace

go 1.15
