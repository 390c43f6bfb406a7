"""The parts of the program `differential`.

    script       draws the steps of a seed
    steps        what a step is, and which API it uses
    producers, logs, groups, topics
                 one function for each kind of step: it sends the request, and returns what is compared
    client       what these functions share: the connection to one broker, and what that broker has said so far
    pair         plays steps against both brokers, and shortens the steps that lead to a difference
    differences  names a difference, and looks it up in allowed-differences.txt

A step does not contain ids, epochs or offsets. It says "the next sequence number" or "the previous epoch", and each broker's client
knows from that broker's answers what this means.
"""
