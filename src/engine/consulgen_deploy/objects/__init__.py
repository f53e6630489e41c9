"""The kinds of objects that live in Consul's own data, such as tokens, configuration entries and keys."""
