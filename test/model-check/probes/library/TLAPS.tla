---- MODULE TLAPS ----
Unused == TRUE
====
