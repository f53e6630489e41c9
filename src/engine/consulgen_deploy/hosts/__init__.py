"""What the engine does on a machine: run install.sh, copy Consul, and use the relay."""
