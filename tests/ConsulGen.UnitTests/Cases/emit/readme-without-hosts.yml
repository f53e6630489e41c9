# snapshot: README.md
datacenters: { dc1: {} }
lint: { ignore: { empty-datacenter: the topic } }
