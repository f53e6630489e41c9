"""The bundle, the options and the deployment state, as data."""
