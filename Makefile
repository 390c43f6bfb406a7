# The commands of this tree; each is one line of cmake, ctest or a script. `make` alone lists them.
JOBS ?= $(shell nproc)
CONFIGURE = cmake -S . -G Ninja -DCMAKE_CXX_COMPILER=clang++-19 --log-level=WARNING
ASAN = -DCMAKE_BUILD_TYPE=Debug -DTRIBUTARY_SANITIZE=address,undefined
TSAN = -DCMAKE_BUILD_TYPE=Debug -DTRIBUTARY_SANITIZE=thread
KAFKA = tests/interop/apache-kafka
SECONDS_EACH ?= 60
SECURE_OPTION = $(if $(filter 1,$(SECURE)),--secure)
CONFIG ?= config/laptop.yaml
PREFIX ?= /usr/local
export ASAN_OPTIONS = detect_stack_use_after_return=1:strict_string_checks=1
export UBSAN_OPTIONS = print_stacktrace=1
export TSAN_OPTIONS = halt_on_error=1:exitcode=66:suppressions=$(CURDIR)/tests/tsan.supp

help:
	@sed -n -e 's/^## \(.*\)/\n\1/p' -e 's/^\([a-z-]*\):.*## /  \1	/p' Makefile | expand -t 16

## Try it

run: programs    ## build, start one broker with config/laptop.yaml and data in ./data; installs missing Debian packages first
	@echo "The command-line tool is build/release/bin/tributary. The log line 'console:' has the address of the console. Ctrl-C stops the broker."
	@exec build/release/bin/tributaryd --config $(CONFIG)

cluster: programs    ## build, start three brokers as one cluster with config/cluster.yaml and data in ./data/cluster
	@tests/interop/three-brokers

demo: programs    ## two regions and a centre on this machine, three brokers each: real records gathered while a broker dies, and counted; OPTIONS=--stay
	@tests/interop/demo $(OPTIONS)

platform: programs    ## seven regions and a centre on this machine, closed and archived, under a billion bids a day; OPTIONS=--help
	@.ci/install platform
	@cmake --build build/release --target platform_bids
	@build/python/bin/python tests/platform/run $(OPTIONS)

secure-demo: programs    ## the same with TLS, logins and rules everywhere; then a stranger is refused at each port
	@tests/interop/secure-demo $(OPTIONS)

streams-demo: programs java    ## a Kafka Streams service counts real records exactly once, while it grows and a broker and an instance are killed
	@tests/interop/streams-demo

archive-demo: programs    ## what the archive is good for, shown with real records and a real object store: backup, old records, replay, restore, hourly files
	@.ci/install store
	@tests/interop/archive-demo

## Build and install

programs: tools    ## build the broker and the command-line tool, in build/release/bin
	@$(CONFIGURE) -B build/release >/dev/null
	@cmake --build build/release -j $(JOBS) --target tributaryd tributary

build: tools    ## release build of everything, in build/release
	@$(CONFIGURE) -B build/release >/dev/null
	@cmake --build build/release -j $(JOBS)

install: programs    ## copy the programs, manual pages, completions and the unit file to PREFIX (/usr/local), below DESTDIR
	@.ci/install package
	@cmake --build build/release --target installed
	@cmake --install build/release --prefix $(PREFIX) --strip

package: programs    ## make a Debian package, build/tributary_*.deb
	@.ci/install package
	@cmake --build build/release --target installed
	@packaging/deb

image:    ## build docker/Dockerfile from the tracked files with buildah, compiling everything; needs root
	@.ci/install machines
	@python3 tests/deploy/image.py

clean:    ## remove the builds; data stays
	rm -rf build

## Check a change

test: build    ## all tests
	@JOBS=$(JOBS) .ci/unit build/release

lint: tools    ## structure, format, the console, new scripts and, for files that differ from main, clang-tidy
	@.ci/lint

format: tools    ## lay out all sources
	@git ls-files '*.cc' '*.h' | xargs -r clang-format-19 -i

races: build    ## ThreadSanitizer: what has threads, then the daemon under load
	@.ci/races

asan: tools    ## all tests with AddressSanitizer and UndefinedBehaviorSanitizer, in build/asan
	@$(CONFIGURE) -B build/asan $(ASAN) >/dev/null
	@cmake --build build/asan -j $(JOBS)
	@JOBS=$(JOBS) .ci/unit build/asan

tsan: tools    ## all tests with ThreadSanitizer, in build/tsan
	@$(CONFIGURE) -B build/tsan $(TSAN) >/dev/null
	@cmake --build build/tsan -j $(JOBS)
	@JOBS=$(JOBS) .ci/unit build/tsan

## Search for faults

sim: build    ## the simulations, with fresh seeds
	@.ci/simulate --seconds $(SECONDS_EACH)

planted: build    ## whether the simulations find faults that are planted in the quorum, the controller and transactions
	@tests/sim/planted-switches search build/release/bin

fuzz: tools    ## every fuzz target for SECONDS_EACH seconds, in build/fuzz
	@.ci/fuzz --seconds $(SECONDS_EACH)

bad-days: programs    ## random sequences of faults and operator commands, for SECONDS_EACH seconds; or SEEDS; SECURE=1: with SASL_SSL
	@.ci/install network
	@tests/bad_days/run --self-test
	@tests/bad_days/run $(SECURE_OPTION) $(if $(SEEDS),--seeds $(SEEDS),--seconds $(SECONDS_EACH))

fault: build java    ## faults of real processes and networks under load; SECONDS_EACH: go on that long; SECURE=1: with SASL_SSL
	@.ci/install network
	@tests/fault/run --self-test
	@tests/fault/run $(SECURE_OPTION) --seconds $(SECONDS_EACH)
	@tests/fault/run $(SECURE_OPTION) --seconds $(SECONDS_EACH) --controllers kafka

## Test with real processes

console: programs    ## the web console in Chromium, against real brokers; TESTS: only those whose names contain this
	@.ci/install console
	@tests/console/run $(if $(TESTS),"$(TESTS)")

year: programs java    ## availability under the events of a year, in half an hour; OPTIONS='--sample 1' or --kafka
	@.ci/install year network
	@tests/year/run --self-test
	@tests/year/run $(OPTIONS)

recovery: build    ## each way out of docs/recovery.md, with real brokers
	@.ci/run $$(.ci/plan all | grep -o 'recovery-[^ ]*')

interop: build    ## odd data directories, clusters that grow and have bad luck, the archive; Apache Kafka's files, configs and controllers
	@.ci/run data-directories grow new-rack unclean-election many-topics demo bad-luck archive dns-seeds kafka-directories \
	  client-compatibility adoption compare-configs joining kafka-brokers mixed-controllers replace-controllers racks tiered-under-kafka

upgrade: build java    ## a rolling upgrade under load, and the data of released brokers; builds those brokers first
	@tests/interop/upgrade $(KAFKA)

disks: build java    ## a disk of a broker dies in a cluster
	@tests/interop/broken-disk

links: build java    ## a cluster mirrored while both sides die, from this broker and from Apache Kafka; rules and dashboard have data
	@tests/interop/links tests/interop/cluster $(KAFKA)
	@tests/interop/links --old tests/interop/old-kafka
	@if [ -d ../shared/checks ]; then tests/interop/gathered-clients; else echo "not checked: gathered-clients needs the clients' suites"; fi
	@tests/interop/replay-commit
	@tests/interop/monitoring

wan: build    ## links over a long line: lag, width, a cut of a minute; then both sides killed for five minutes
	@tests/interop/links-wan --long
	@tests/interop/links --seconds 300

archive: build    ## records archived in a real object store while brokers and the store are killed, read from there, and restored
	@.ci/install store
	@tests/interop/archive
	@tests/interop/archive-elections
	@tests/interop/archive-replicas
	@tests/interop/archive-idle
	@tests/interop/object-stores ceph

hourly: build java    ## hourly files read by Java's Avro, Apache Arrow and DuckDB, and written into Apache Hadoop
	@.ci/install store
	@tests/interop/avro-java
	@tests/interop/parquet
	@tests/interop/hdfs

marathon: programs    ## the rendered apps, the services and the DC/OS package on a stand-in for Marathon; needs root; OPTIONS=--help
	@.ci/install machines java jq
	@tests/marathon/run $(OPTIONS)

salt: programs    ## a real Salt master deploys and upgrades the Debian package on machines with systemd; needs root; OPTIONS=--help
	@.ci/install machines package salt
	@cmake --build build/release --target installed
	@tests/salt/run $(OPTIONS)

kubernetes: programs    ## the Helm charts on real pods: install, roll, drain, scale, break; needs root and micromamba; OPTIONS=--help
	@.ci/install machines java
	@tests/deploy/kubernetes $(OPTIONS)

compose: programs    ## the services of docker/compose.yaml form a cluster, in the real image; needs root and micromamba
	@.ci/install machines
	@tests/deploy/compose

charts: programs    ## render the Helm charts and the Compose file, and check what comes out; needs micromamba
	@tests/deploy/charts

## Test with Apache Kafka and its clients

mixed: build java    ## clusters of Apache Kafka's brokers and controllers and ours; SECONDS_EACH: how long leadership goes round; PARTS of tests/interop/mixed.d; SECURE=1: with SASL_SSL
	@tests/interop/mixed $(KAFKA) $(SECURE_OPTION) --seconds $(SECONDS_EACH) $(if $(PARTS),--only "$(PARTS)")
	@$(if $(PARTS),true,tests/interop/mixed $(KAFKA) $(SECURE_OPTION) --seconds $(SECONDS_EACH) --controllers ours)
	@$(if $(PARTS)$(SECURE_OPTION),true,.ci/run kafka-brokers mixed-controllers)

secure-interop: build java    ## a client of each family over SASL_SSL; links from Apache Kafka over SASL_SSL and mutual TLS
	@tests/interop/secure-clients $(KAFKA)
	@tests/interop/secure-links $(KAFKA)

transactions: build java    ## coordinators move to and from Apache Kafka with transactions open
	@tests/interop/transactions $(KAFKA)

exactly-once: programs java    ## an exactly-once source of Kafka Connect and the exactly-once sink of Flink, while brokers are killed
	@tests/interop/exactly-once connect
	@tests/interop/exactly-once flink

compaction: build java    ## compacted topics by Apache Kafka's own tester and dump
	@tests/interop/compaction --jars "$$($(KAFKA) jars)" --kafka $(KAFKA)

differential: programs java    ## the same random requests to Apache Kafka and to this broker; OPTIONS='--seeds 2000' or '--restart KILL'
	@tests/interop/differential $(OPTIONS)

checks: build java    ## the clients' own suites, as far as tests/interop/allow lists them; CHECKS is their folder
	@.ci/checks --all

tiered: build    ## the scenario of every client family, with topics whose records are only in a real object store
	@.ci/install store
	@CLUSTER=$(CURDIR)/tests/interop/tiered-cluster .ci/checks --all --report build/checks-tiered matrix

## Measure

bench: bench-tools build java    ## this broker and Apache Kafka in turns; ROWS, BROKERS and PAIRS choose what, who and how often
	@$(if $(filter security,$(ROWS)),,tests/bench/run $(if $(ROWS),--rows $(ROWS)) $(if $(BROKERS),--brokers $(BROKERS)) $(if $(PAIRS),--pairs $(PAIRS)))
	@$(if $(filter-out security,$(ROWS)),,tests/bench/security $(if $(PAIRS),--pairs $(PAIRS)))

tools:
	@.ci/install

bench-tools:
	@.ci/install bench

java:
	@.ci/install java

.PHONY: help run cluster demo platform secure-demo streams-demo archive-demo programs build install package clean test lint format races
.PHONY: image kubernetes compose charts
.PHONY: marathon salt asan tsan sim planted fuzz bad-days console year
.PHONY: fault recovery interop upgrade disks links wan archive hourly mixed secure-interop transactions exactly-once compaction differential checks tiered bench bench-tools tools java
