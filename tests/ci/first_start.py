#!/usr/bin/env python3
"""The scripts behind `make run` cope with the state of a machine. They run on a tiny project here, and in full in .ci/first-start."""
import contextlib
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

from harness import ROOT

PROJECT = """cmake_minimum_required(VERSION 4.4)
find_program(CMAKE_CXX_COMPILER NAMES first++ g++ clang++-22)
project(tiny CXX)
set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/cmake/launch-compiler)
add_compile_options("$<IF:$<CXX_COMPILER_ID:Clang>,-Xclang=-fno-pch-timestamp,-fpch-preprocess>")
include_directories(SYSTEM $ENV{SYSTEM})
add_executable(tributaryd main.cc)
target_precompile_headers(tributaryd PRIVATE <precompiled.h>)
if(BUILD_TESTING)
  include($ENV{SYSTEM}/gmock.cmake)
  add_custom_target(tested DEPENDS tributaryd)
endif()
"""


class Machine(unittest.TestCase):
    def setUp(self) -> None:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.system, self.tree = folder / "system", folder / "source tree"
        self.system.mkdir()
        for name in "cmake", ".ci":
            shutil.copytree(ROOT / name, self.tree / name)
        self.environment = os.environ | {"SYSTEM": str(self.system), "PATH": f"{self.system}:{os.environ['PATH']}",
                                         "CCACHE_DIR": str(folder / "cache")}

    def install(self, name: str, text: str) -> None:
        """As dpkg does it: the file keeps the time at which its package was made."""
        (self.system / name).write_text(text)
        (self.system / name).chmod(0o755)
        os.utime(self.system / name, (1e9, 1e9))

    def call(self, *command: object, status: int = 0) -> str:
        done = subprocess.run(command, cwd=self.tree, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout


class Build(Machine):
    def setUp(self) -> None:
        super().setUp()
        (self.tree / "CMakeLists.txt").write_text(PROJECT)
        shutil.copy(ROOT / "CMakePresets.json", self.tree)
        (self.tree / "main.cc").write_text("#include <plain.h>\nint main() { return PRECOMPILED + PLAIN; }\n")
        self.install("precompiled.h", "#define PRECOMPILED 1\n")
        self.install("plain.h", "#define PLAIN 10\n")
        self.compiler = f'#!/bin/sh\nexec {self.call("cmake/find-compiler").strip()} "$@"\n'
        self.install("first++", self.compiler)
        self.built = self.build(11)

    def build(self, result: int, target: str = "tributaryd") -> int:
        """Returns when the program was linked."""
        self.call("cmake/build", target)
        self.call("build/release/tributaryd", status=result)
        return (self.tree / "build/release/tributaryd").stat().st_mtime_ns

    def test_tests_are_configured_on_demand_and_reuse_the_build(self) -> None:
        self.assertIn("gmock.cmake", self.call("cmake/build", "tested", status=1))
        self.install("gmock.cmake", "")
        self.assertEqual(self.build(11, "tested"), self.built)

    def test_broker_builds_after_the_tests_have_failed_to_configure(self) -> None:
        self.call("cmake/build", "tested", status=1)
        self.build(11)

    def test_upgraded_headers_are_compiled_once(self) -> None:
        self.install("precompiled.h", "#define PRECOMPILED 2 // longer\n")
        self.build(12)
        self.install("plain.h", "#define PLAIN 20\n")
        self.assertEqual(self.build(22), self.build(22))

    def test_compiler_is_upgraded_and_then_removed(self) -> None:
        self.install("first++", self.compiler + "# newer\n")
        self.assertNotEqual(self.build(11), self.built)
        (self.system / "first++").unlink()
        self.build(11)

    def test_tree_is_moved(self) -> None:
        self.tree = self.tree.rename(self.tree.with_name("moved"))
        self.build(11)

    def test_files_of_an_interrupted_build_are_cut_off(self) -> None:
        for name in "CMakeCache.txt", "build.ninja", ".ninja_deps", ".ninja_log", "toolchain.txt":
            file = self.tree / "build/release" / name
            os.truncate(file, file.stat().st_size // 2)
            self.build(11)


class Packages(Machine):
    def has(self, *lines: str, without: str = "^$", apt_status: int = 0) -> None:
        names = [choices.split("|")[0] for choices in self.call(".ci/install", "--list").split()]
        self.install("packages", "\n".join([*(f"{name} installed amd64" for name in names if not re.match(without, name)), *lines]))
        stubs = {"dpkg-query": "cat $SYSTEM/packages", "dpkg": "echo amd64", "dpkg-deb": "", "apt-cache": "echo Candidate: 1",
                 "sudo": 'shift; exec "$@"', "apt-get": f'echo "$*" >>$SYSTEM/apt.txt; touch a.deb; exit {apt_status}'}
        for name, script in stubs.items():
            self.install(name, f"#!/bin/sh\n{script}\n")

    def calls_of_apt(self) -> str:
        self.install("apt.txt", "")
        self.call(".ci/install")
        return (self.system / "apt.txt").read_text()

    def test_complete_machine_needs_no_apt(self) -> None:
        self.has("libboost1.83-dev installed amd64", without="libboost")
        self.assertEqual(self.calls_of_apt(), "")

    def test_unusable_packages_do_not_count(self) -> None:
        self.has("libssl-dev installed i386", "libgmock-dev unpacked amd64", without="libssl|libgmock")
        self.assertRegex(self.calls_of_apt(), r"--no-remove \S+ libssl-dev libgmock-dev\n$")

    def test_old_compiler_is_passed_over(self) -> None:
        for name, version in ("g++", "12"), ("g++-16", "16.2.0"), ("clang++-22", "22.1.8"):
            self.install(name, f"#!/bin/sh\necho {version}\n")
        self.assertEqual(self.call("cmake/find-compiler"), f"{self.system}/g++-16\n")
        self.install("g++-16", "#!/bin/sh\nexit 127\n")
        self.assertEqual(self.call("cmake/find-compiler"), f"{self.system}/clang++-22\n")

    def test_old_tools_are_named(self) -> None:
        self.has()
        self.install("cargo", "#!/bin/sh\necho cargo 1.99.0\n")
        self.assertIn("Rust 1.100 or later is needed", self.call(".ci/install", "rust", status=1))
        self.install("cmake", "#!/bin/sh\necho cmake version 3.25.1\n")
        self.install("python3", "#!/bin/sh\nexit 1\n")
        self.assertIn("CMake 4.4 or later is needed", self.call(".ci/install", status=1))

    def test_older_boost_stays_installed(self) -> None:
        self.has("libboost-dev installed amd64", "libboost1.74-dev installed amd64", without="libboost")
        self.assertEqual(self.calls_of_apt(), "-qq download libboost1.81-dev\n")
        self.assertEqual(self.calls_of_apt(), "")

    def test_failure_names_the_command_to_run(self) -> None:
        self.has(without="libkrb5", apt_status=100)
        self.assertIn("apt-get install libkrb5-dev", self.call(".ci/install", status=1))


class Ports(Machine):
    def test_default_ports_in_use_are_replaced_and_named(self) -> None:
        for port in 9092, 9644, 8081:
            with contextlib.suppress(OSError):  # another program has it
                self.enterContext(socket.create_server(("127.0.0.1", port)))
        self.environment["TRIBUTARYD"] = shutil.which("echo")
        *messages, arguments = self.call(ROOT / "examples/one-broker").splitlines()
        ports = re.findall(r"--set \S+:(\d+)", arguments)
        self.assertEqual(len(ports), 3)
        for port in ports:
            self.assertIn(f":{port} instead", "".join(messages))
            self.enterContext(socket.create_server(("127.0.0.1", int(port))))


if __name__ == "__main__":
    unittest.main()
