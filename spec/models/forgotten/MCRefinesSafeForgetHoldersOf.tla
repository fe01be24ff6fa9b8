-------------------- MODULE MCRefinesSafeForgetHoldersOf --------------------
(* SafeRaft cannot follow a leader that counts servers one entry short.    *)
EXTENDS MCRefinesSafe, ForgottenRules
=============================================================================
