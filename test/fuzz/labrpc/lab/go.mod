module standin

go 1.15
