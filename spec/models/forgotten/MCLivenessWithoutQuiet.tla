------------------------ MODULE MCLivenessWithoutQuiet ------------------------
(***************************************************************************)
(* Election timeouts shorter than an exchange of messages: elections go on *)
(* failing (section 5.6).                                                  *)
(***************************************************************************)
\* This checks a reduction that assumes Raft's rules.  To test a changed rule, use MCFirst.
EXTENDS MCLiveness
===============================================================================
