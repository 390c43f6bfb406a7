# The commands of this tree; each is one line of cmake, ctest or a script. `make` alone lists them.
JOBS ?= $(shell nproc)
CONFIGURE = cmake -S . -G Ninja -DCMAKE_CXX_COMPILER=clang++-19 --log-level=WARNING
ASAN = -DCMAKE_BUILD_TYPE=Debug -DTRIBUTARY_SANITIZE=address,undefined
TSAN = -DCMAKE_BUILD_TYPE=Debug -DTRIBUTARY_SANITIZE=thread
CTEST = ctest --output-on-failure --no-tests=error -j $(JOBS) --test-dir
SECONDS_EACH ?= 60
CONFIG ?= config/laptop.yaml
PREFIX ?= /usr/local
export ASAN_OPTIONS = detect_stack_use_after_return=1:strict_string_checks=1
export UBSAN_OPTIONS = print_stacktrace=1
export TSAN_OPTIONS = halt_on_error=1:exitcode=66:suppressions=$(CURDIR)/tests/tsan.supp

help:    ## this list
	@sed -n 's/^\([a-z-]*\):.*## /\1	/p' Makefile | expand -t 10

run: programs    ## build, start one broker with config/laptop.yaml and data in ./data; installs missing Debian packages first
	@echo "The command-line tool is build/release/bin/tributary. Ctrl-C stops the broker."
	@exec build/release/bin/tributaryd --config $(CONFIG)

programs: tools    ## build the broker and the command-line tool, in build/release/bin
	@$(CONFIGURE) -B build/release >/dev/null
	@cmake --build build/release -j $(JOBS) --target tributaryd tributary

cluster: programs    ## build, start three brokers as one cluster with config/cluster.yaml and data in ./data/cluster
	@tests/interop/three-brokers

demo: programs    ## two regions and a centre on this machine, three brokers each: real records gathered while a broker dies, and counted
	@tests/interop/demo

install: programs    ## copy the programs, manual pages, completions and the unit file to PREFIX (/usr/local), below DESTDIR
	@.ci/install package
	@cmake --build build/release --target installed
	@cmake --install build/release --prefix $(PREFIX) --strip

package: programs    ## make a Debian package, build/tributary_*.deb
	@.ci/install package
	@cmake --build build/release --target installed
	@packaging/deb

build: tools    ## release build of everything, in build/release
	@$(CONFIGURE) -B build/release >/dev/null
	@cmake --build build/release -j $(JOBS)

test: build    ## all tests
	@$(CTEST) build/release

asan: tools    ## all tests with AddressSanitizer and UndefinedBehaviorSanitizer, in build/asan
	@$(CONFIGURE) -B build/asan $(ASAN) >/dev/null
	@cmake --build build/asan -j $(JOBS)
	@$(CTEST) build/asan

tsan: tools    ## all tests with ThreadSanitizer, in build/tsan
	@$(CONFIGURE) -B build/tsan $(TSAN) >/dev/null
	@cmake --build build/tsan -j $(JOBS)
	@$(CTEST) build/tsan

races: build    ## ThreadSanitizer: what has threads, then the daemon under load
	@.ci/races

interop: build    ## data directories that are odd; where Apache Kafka lies beside this tree, its files and ours, moves both ways, configs, joining
	@.ci/interop

upgrade: build    ## data and clusters of the released broker go on with this build; builds that broker first
	@tests/interop/upgrade $(wildcard ../shared/checks/cluster/apache-kafka)

mixed: build    ## clusters of Apache Kafka's brokers and controllers and ours, where Kafka lies beside this tree; SECONDS_EACH: how long leadership goes round; PARTS of tests/interop/mixed.d
	@tests/interop/mixed ../shared/checks/cluster/apache-kafka --seconds $(SECONDS_EACH) $(if $(PARTS),--only "$(PARTS)")
	@$(if $(PARTS),true,tests/interop/mixed ../shared/checks/cluster/apache-kafka --seconds $(SECONDS_EACH) --controllers ours)
	@$(if $(PARTS),true,.ci/interop kafka-brokers mixed-controllers)

links: build    ## a cluster mirrored while both sides die, from this broker and, where it lies beside this tree, from Apache Kafka; rules and dashboard have data
	@tests/interop/links tests/interop/cluster $(wildcard ../shared/checks/cluster/apache-kafka)
	@if [ -x ../shared/checks/clients/matrix/run ]; then tests/interop/links --old tests/interop/old-kafka && tests/interop/gathered-clients; fi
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

hourly: build    ## hourly files read by Java's Avro, Apache Arrow and DuckDB, and written into Apache Hadoop
	@.ci/install store
	@tests/interop/avro-java
	@tests/interop/parquet
	@tests/interop/hdfs

archive-demo: programs    ## what the archive is good for, shown with real records and a real object store: backup, old records, replay, restore, hourly files
	@.ci/install store
	@tests/interop/archive-demo

transactions: build    ## transactions of Apache Kafka's coordinator that end here, where Kafka lies beside this tree
	@tests/interop/transactions ../shared/checks/cluster/apache-kafka

fault: build    ## faults of real processes and networks under load, where Kafka lies beside this tree; SECONDS_EACH: go on that long
	@tests/fault/run --self-test
	@tests/fault/run --seconds $(SECONDS_EACH)
	@tests/fault/run --seconds $(SECONDS_EACH) --controllers kafka

disks: build    ## a disk of a broker dies in a cluster, where Kafka lies beside this tree
	@tests/interop/broken-disk

compaction: build    ## compacted topics by Apache Kafka's own tester and dump, where Kafka lies beside this tree
	@../shared/checks/cluster/apache-kafka jars >/dev/null
	@tests/interop/compaction --jars "$$(../shared/checks/cluster/apache-kafka jars)" --kafka ../shared/checks/cluster/apache-kafka

fuzz: tools    ## every fuzz target for SECONDS_EACH seconds, in build/fuzz
	@.ci/fuzz --seconds $(SECONDS_EACH)

sim: build    ## the simulations, with fresh seeds
	@.ci/simulate --seconds $(SECONDS_EACH)

planted: build    ## whether the simulations find faults that are planted in the quorum and the controller
	@tests/sim/planted-switches search build/release/bin

bench: build    ## this broker and Apache Kafka in turns; ROWS and PAIRS choose what and how often
	@tests/bench/run $(if $(ROWS),--rows $(ROWS)) $(if $(PAIRS),--pairs $(PAIRS))

checks: build    ## the clients' own suites that lie beside this tree, as far as tests/interop/allow lists them
	@.ci/checks --all

tiered: build    ## the scenario of every client family, with topics whose records are only in a real object store
	@.ci/install store
	@CLUSTER=$(CURDIR)/tests/interop/tiered-cluster .ci/checks --all --report build/checks-tiered matrix

lint: tools    ## structure, format, new scripts and, for files that differ from main, clang-tidy
	@.ci/lint

format: tools    ## lay out all sources
	@git ls-files '*.cc' '*.h' | xargs -r clang-format-19 -i

tools:
	@.ci/install

clean:    ## remove the builds; data stays
	rm -rf build

.PHONY: help run programs cluster demo install package build test asan tsan races interop links wan upgrade mixed archive hourly archive-demo transactions fault disks compaction fuzz sim planted bench checks tiered lint format tools clean
