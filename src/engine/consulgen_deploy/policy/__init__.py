"""Functions that only decide. They take `Facts`, or parts of it, so they can't change anything or reach a machine."""
