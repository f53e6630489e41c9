"""The checks around a change: of the quorum, of each changed agent and proxy, and finally of the whole cluster."""
