"""One run, with its connections to the hosts, to the operator, and to the stores of the deployment state."""
