"""What the engine knows about Consul's HTTP API. Nothing here knows how a request reaches an agent."""
