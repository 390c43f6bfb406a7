"""The steps of the program kafka-tools, and what runs them."""
