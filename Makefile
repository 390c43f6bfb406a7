# The commands of this tree. `make` alone lists them.
# One job for each core, as far as each has 1.5 GB of memory.
JOBS ?= $(shell awk -v cores=$$(nproc) '/^MemTotal/ { fit = int($$2 / 1500000); print (fit < 1 ? 1 : fit < cores ? fit : cores) }' /proc/meminfo)
# Under sudo, the user who owns the tree builds and runs, so that the next `make` works without sudo.
AS_OWNER := $(if $(filter 0:$(SUDO_UID),$(filter-out 0:0,$(shell id -u):$(shell stat -c %u .))),setpriv --reuid $(SUDO_UID) --regid $(SUDO_GID) --init-groups env HOME=$(shell echo ~$(SUDO_USER)))
BUILD = $(AS_OWNER) cmake/build --jobs $(JOBS)
NAME =
PORT =
ONE_BROKER = examples/one-broker $(if $(CONFIG),--config $(CONFIG)) $(if $(PORT),--port $(PORT)) $(if $(filter undefined,$(origin REGISTRY)),,--registry=$(REGISTRY))
PREFIX ?= /usr/local
IS_PLAIN = $(filter 0,$(OPTIMIZE))
PACKAGED = $(CURDIR)/build/$(if $(IS_PLAIN),hardened,optimized)
export PATH := $(CURDIR)/build/cmake/cmake/data/bin:$(PATH)
export ASAN_OPTIONS = detect_stack_use_after_return=1:strict_string_checks=1
export UBSAN_OPTIONS = print_stacktrace=1
export TSAN_OPTIONS = halt_on_error=1:exitcode=66:suppressions=$(CURDIR)/tests/tsan.supp

help:
	@sed -n -e 's/^## \(.*\)/\n\1/p' -e 's/^\([a-z-]*\):.*## /  \1	/p' Makefile | expand -t 16

## Try it

run: broker    ## install packages, build, and start one broker with its data in ./data; options: PORT, REGISTRY (HOST:PORT), CONFIG (a file)
	@echo "The command-line tool is built while the broker runs. A line will say when build/release/bin/tributary is ready."
	@exec $(AS_OWNER) sh -c 'setpriv --pdeathsig TERM nice cmake/build --jobs $(JOBS) --quiet tributary & exec $(ONE_BROKER)'

cluster: programs    ## build, start three brokers as one cluster with config/cluster.yaml and data in ./data.cluster
	@examples/three-brokers

store:    ## start MinIO on 127.0.0.1:9000 with the bucket my-backup, to try the archive
	@.ci/install minio
	@$(AS_OWNER) examples/object-store

demo: $(or $(NAME),regions)-demo    ## show it with real records; NAME is regions (the default), secure, streams, queue, archive, table or platform; OPTIONS=--stay

regions-demo: programs
	@examples/regions-demo $(OPTIONS)

secure-demo: programs
	@examples/secure-demo $(OPTIONS)

streams-demo: programs java
	@examples/streams-demo $(OPTIONS)

queue-demo: programs java
	@examples/queue-demo $(OPTIONS)

archive-demo: programs
	@.ci/install store
	@examples/archive-demo

table-demo: programs
	@.ci/install minio
	@examples/table-demo

platform-demo: programs
	@.ci/install platform
	@$(BUILD) platform_bids
	@build/python/bin/python tests/system/platform/run $(OPTIONS)

%-demo:
	@echo "There is no demo $*. NAME is regions, secure, streams, queue, archive, table or platform." >&2; exit 2

## Build and install

programs: tools    ## build the broker and the command-line tool, in build/release/bin
	@$(BUILD) tributaryd tributary

broker: tools
	@$(BUILD) tributaryd

build: suite-tools    ## the programs, tests and benchmarks, in build/release
	@$(BUILD) all

hardened: tools    ## both programs, optimized throughout and hardened, in build/hardened/bin
	@.ci/install llvm
	@$(BUILD) --preset release tributaryd tributary

install: hardened    ## copy those programs, manual pages, completions and the unit file to PREFIX (/usr/local), below DESTDIR
	@.ci/install package
	@$(BUILD) --preset release installed
	@cmake --install build/hardened --prefix $(PREFIX) --strip

optimized: tools    ## the same with profile-guided and link-time optimization, in build/optimized/bin
	@.ci/install llvm
	@JOBS=$(JOBS) $(AS_OWNER) packaging/optimize

package: $(if $(IS_PLAIN),hardened,optimized)    ## make a Debian package, build/tributary_*.deb; with OPTIMIZE=0, without a profile
	@.ci/install package
	@$(BUILD) --preset $(if $(IS_PLAIN),release,package) installed
	@packaging/check-hardening $(PACKAGED)/bin/tributaryd $(PACKAGED)/bin/tributary
	@BUILD=$(PACKAGED) packaging/deb

image:    ## build docker/Dockerfile from the tracked files with buildah, compiling everything; needs root
	@.ci/install suites machines
	@cd tests && python3 -m harness.deploy.image

clean:    ## remove the builds; data stays
	rm -rf build

## Check a change

check: build    ## the quick part of CI: structure, unit tests, simulators and real brokers
	@.ci/run check

test: tools    ## unit tests, and the simulators with fixed seeds
	@$(BUILD) tested
	@JOBS=$(JOBS) $(AS_OWNER) .ci/unit build/release

lint: build    ## structure, format, the console, new scripts, and clang-tidy for the files that differ from origin/main
	@.ci/lint
	@.ci/install tidy
	@.ci/tidy --since $$(git merge-base HEAD origin/main 2>/dev/null || echo HEAD)

format:    ## lay out all sources
	@.ci/install format
	@git ls-files '*.cc' '*.h' | xargs -r clang-format-22 -i

suite: $(if $(NAME),build,suite-tools)    ## the suite NAME, with OPTIONS for its program; without NAME, the list of suites
	@set -f; tests/run $(NAME) -- $(OPTIONS)

bench: bench-tools build java    ## this broker and Apache Kafka in turns; ROWS, BROKERS and PAIRS choose what, who and how often
	@$(if $(filter security recover verify schemas grow platform drill slow-line tables erasure,$(ROWS)),,tests/bench/run $(if $(ROWS),--rows $(ROWS)) $(if $(BROKERS),--brokers $(BROKERS)) $(if $(PAIRS),--pairs $(PAIRS)))
	@$(if $(filter-out security,$(ROWS)),,tests/bench/security $(if $(PAIRS),--pairs $(PAIRS)))
	@$(if $(filter-out verify,$(ROWS)),,tests/bench/verify $(OPTIONS))
	@$(if $(filter-out schemas,$(ROWS)),,tests/bench/schemas $(if $(PAIRS),--pairs $(PAIRS)))
	@$(if $(filter-out recover,$(ROWS)),,tests/bench/recover $(OPTIONS))
	@$(if $(filter-out drill,$(ROWS)),,tests/bench/drill $(OPTIONS))
	@$(if $(filter-out slow-line,$(ROWS)),,tests/bench/slow-line)
	@$(if $(filter-out tables,$(ROWS)),,.ci/install minio && $(if $(PAIRS),PAIRS=$(PAIRS)) tests/bench/tables $(OPTIONS))
	@$(if $(filter-out erasure,$(ROWS)),,.ci/install minio && $(if $(PAIRS),PAIRS=$(PAIRS)) tests/bench/erasure $(OPTIONS))
	@$(if $(filter-out grow,$(ROWS)),,tests/bench/grow $(OPTIONS))
	@$(if $(filter-out platform,$(ROWS)),,tests/bench/platform $(if $(PAIRS),--pairs $(PAIRS)) $(OPTIONS))

tools:
	@.ci/install

suite-tools:
	@.ci/install suites

bench-tools:
	@.ci/install suites bench

java:
	@.ci/install java

asan tsan:
	@.ci/install llvm
	@$(BUILD) --preset $@ tested
	@JOBS=$(JOBS) .ci/unit build/$@

.PHONY: help run cluster store demo programs broker build hardened optimized install package image clean check test lint format suite bench tools suite-tools bench-tools java
.PHONY: regions-demo secure-demo streams-demo queue-demo archive-demo table-demo platform-demo
.PHONY: asan tsan
