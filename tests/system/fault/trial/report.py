"""How long writes and reads stood still during each fault, from the history of a run."""
import collections

from trial.history import History

# Leaders that are asked to stop hand over; nobody waits until their session (9 s) is over. Half of that leaves room for a slow machine.
LIMITS = {"rolling": 4.5, "controller": 4.5, "no-controller": 4.5}


def times(history, kind, event):
    """partition: times at which something happened in it"""
    found = collections.defaultdict(list)
    for _, events in history.of(kind):
        for one in events:
            if one.name == event:
                found[int(one.words[1] if kind == "producer" else one.words[0])].append(one.at)
    return {partition: sorted(at) for partition, at in found.items()}


def standstill(at, begin, end):
    """The longest time between begin and end without an event, in seconds."""
    within = [begin, *(one for one in at if begin < one < end), end]
    return max(after - before for before, after in zip(within, within[1:])) / 1000


def faults(history):
    """(name, begin, heal, recovered) of each fault that ended."""
    begun = {}
    for event in history.files.get("faults", []):
        begun.setdefault(event.words[0], {})[event.name] = event.at
        if event.name == "recovered":
            one = begun.pop(event.words[0])
            yield event.words[0], one["begin"], one["heal"], one["recovered"]


def line(name, begin, heal, recovered, writes, reads):
    written = sorted(standstill(at, begin, recovered) for at in writes.values())
    read = sorted(standstill(at, begin, recovered) for at in reads.values())
    return (f"{name:10} writes stood still {written[-1]:5.1f} s in the worst partition, {written[len(written) // 2]:5.1f} s in the median one; "
            f"reads of the group {read[-1]:5.1f} s; fault {(heal - begin) / 1000:5.1f} s, healthy {(recovered - heal) / 1000:4.1f} s after it")


def lines(directory):
    history = History(directory)
    writes, reads = times(history, "producer", "ok"), times(history, "member", "read")
    return [line(*fault, writes, reads) for fault in faults(history)]


def too_long(directory):
    """Faults during which writes stood still for longer than they may."""
    history = History(directory)
    writes = times(history, "producer", "ok")
    for name, begin, _, recovered in faults(history):
        longest = max(standstill(at, begin, recovered) for at in writes.values())
        if longest > LIMITS.get(name, longest):
            yield f"{longest:.1f} s during {name}, at most {LIMITS[name]} s are allowed"


def counts(directory):
    history = History(directory)
    count = collections.Counter(event.name for _, events in history.of("producer") for event in events)
    count.update(event.name for _, events in history.of("member") for event in events)
    return (f"{count['sent']} sent, {count['ok']} acknowledged, {count['fail']} refused, {count['read']} read by the group, {count['commit']} commits, "
            f"{len(history.named('ledger', 'committed'))} transactions")
