"""Tests of pytest, and one of unittest. runners.costly.test.ts describes them."""

import unittest

import pytest
from raft_trace import RaftTrace, WireTrace

traces = []


def record(server):
    traces.append(WireTrace.record([server]))
    traces[-1].restarted(server)


@pytest.fixture
def first_cluster():
    record("a")


def test_two_clusters(first_cluster, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    record("b")


class Old(unittest.TestCase):
    def test_fails(self):
        record("a")
        self.fail("as planned")


def test_has_closed():
    traces[1].restarted("b")
    if all(each._trace._file.stream.closed for each in traces):
        print("all closed")


def test_names_its_traces():
    with pytest.raises(ValueError, match="needs a name"):
        WireTrace.record_as(["a"], ["a"])
    WireTrace.record_as("/own/a name", ["a"]).restarted("a")
    RaftTrace.record_as("calls", ["a"])
