"""Changes what Consul itself stores: objects, gossip keys and the mesh CA, or all of its data in a restore."""
