#include "actors/core/topology/edge_list.hpp"

#include <filesystem>

#include "actors/core/topology/graph.hpp"
#include "tests/actors/core/topology/network.hpp"

namespace kinds = starling::topology;
using namespace network;

namespace {

/// What follows the name of the file in the refusal.
std::string complaint(const std::string& text, std::size_t nodes) {
  const edge_file file(text);
  const std::string why = refusal(file.options(), nodes);
  const std::string begin = "edge list " + file.name();
  REQUIRE(why.substr(0, begin.size()) == begin);
  return why.substr(begin.size());
}

}  // namespace

TEST_CASE("an edge list is read with comments, blank lines, any blanks and either line ending") {
  const edge_file file("# a triangle with a tail\n\n0 1\r\n  1\t2 # back\n2 0\n \t\n2 3");
  const auto network = build(file.options(), 4);
  CHECK(network->kind() == "edges");
  CHECK(targets(*network, 0) == numbers{1, 2});
  CHECK(targets(*network, 1) == numbers{0, 2});
  CHECK(targets(*network, 2) == numbers{0, 1, 3});
  CHECK(targets(*network, 3) == numbers{2});
}

TEST_CASE("the weights of an irregular graph are those worked out by hand") {
  const edge_file file("0 1\n1 2\n2 0\n2 3\n");
  const auto network = build(file.options(), 4);
  const double expected[4][4] = {{5. / 12, 1. / 3, 1. / 4, 0},
                                 {1. / 3, 5. / 12, 1. / 4, 0},
                                 {1. / 4, 1. / 4, 1. / 4, 1. / 4},
                                 {0, 0, 1. / 4, 3. / 4}};
  for (std::uint32_t to = 0; to < 4; ++to) {
    for (std::uint32_t from = 0; from < 4; ++from) {
      CHECK(network->mixing_weight({to}, {from}, {1}) == doctest::Approx(expected[to][from]));
    }
  }
}

TEST_CASE("an edge that is written twice counts once") {
  const edge_file file("0 1\n1 0\n0 1\n1 2\n");
  const auto network = build(file.options(), 3);
  CHECK(targets(*network, 0) == numbers{1});
  CHECK(network->links({1}) == 2);
}

TEST_CASE("one node needs no edges") {
  const edge_file file("# nobody\n");
  CHECK(targets(*build(file.options(), 1), 0).empty());
}

TEST_CASE("a malformed edge list names file, line and what was expected") {
  CHECK(complaint("0 1\n1 x\n", 3) ==
        ", line 2: expected two node numbers from 0 to 2, found '1 x'");
  CHECK(complaint("0 3\n", 3) == ", line 1: expected two node numbers from 0 to 2, found '0 3'");
  CHECK(complaint("-1 2\n", 3) == ", line 1: expected two node numbers from 0 to 2, found '-1 2'");
  CHECK(complaint("0 1.5\n", 3) ==
        ", line 1: expected two node numbers from 0 to 2, found '0 1.5'");
  CHECK(complaint("0 99999999999999999999\n", 3) ==
        ", line 1: expected two node numbers from 0 to 2, found '0 99999999999999999999'");
  CHECK(complaint("0 1\n2 2\n", 3) == ", line 2: expected two different nodes, found '2 2'");
  CHECK(complaint("0 1\n1 2\n2 3\n3 4\n", 4) ==
        ", line 4: expected two node numbers from 0 to 3, found '3 4'; the list has more nodes "
        "than swarm.nodes, which is 4");
  CHECK(complaint(std::string(1000, 'a') + " 1\n", 3) ==
        ", line 1: expected two node numbers from 0 to 2, found '" + std::string(60, 'a') + "…'");
}

TEST_CASE("edges are the same however NetworkX, pandas or a spreadsheet has written them") {
  const edge_file plain("0 1\n1 2\n2 3\n3 0\n");
  for (const auto* text :
       {"0 1 {}\n1 2 {}\n2 3 {}\n3 0 {}\n",
        "0 1 {'weight': 0.5}\n1 2 {'weight': 2}\n2 3 {}\n3 0 {}\n",
        "0 1 0.5\n1 2 0.25\n2 3 1\n3 0 1\n", "0 1 1\n1 2 1\n2 3 1\n3 0 1\n",
        "0,1\r\n1,2\r\n2,3\r\n3,0\r\n",
        "source,target,weight\n0,1,1.0\n1,2,1.0\n2,3,1.0\n3,0,1.0\n",
        ",source,target\n0,0,1\n1,1,2\n2,2,3\n3,3,0\n", ",0,1\n0,0,1\n1,1,2\n2,2,3\n3,3,0\n",
        "Id;Source;Target\n7;0;1\n8;1;2\n9;2;3\n1;3;0\n",
        "\"V1\" \"V2\"\n\"1\" 0 1\n\"2\" 1 2\n\"3\" 2 3\n\"4\" 3 0\n", "0\t1\n1\t2\n2\t3\n3\t0\n",
        "\xef\xbb\xbf% a ring\n\n0 1\n1 2\n2 3\n3 0\n"}) {
    CAPTURE(text);
    const edge_file file(text);
    const auto network = build(file.options(), 4);
    for (std::uint32_t node = 0; node < 4; ++node) {
      CHECK(targets(*network, node) == numbers{node % 2 == 0 ? 1U : 0U, node % 2 == 0 ? 3U : 2U});
    }
    CHECK(starling::actors::remark_of(*network).empty());
  }
}

TEST_CASE("nodes that are not numbered from 0 keep their order, and that is said") {
  const auto check = [](const std::string& text, const std::string& remark) {
    CAPTURE(text);
    const edge_file file(text);
    const auto network = build(file.options(), 4);
    CHECK(targets(*network, 0) == numbers{1});
    CHECK(targets(*network, 1) == numbers{0, 2});
    CHECK(targets(*network, 3) == numbers{2});
    CHECK(starling::actors::remark_of(*network) == "edge list " + file.name() + ": " + remark);
  };
  check("1 2\n2 3\n3 4\n", "its nodes 1 to 4 are the nodes 0 to 3 here, in the same order");
  check("30 20\n20 10\n30 400\n",
        "its nodes 10 to 400 are the nodes 0 to 3 here, in the same order");
  check("cat dog\nbee cat\nant bee\n",
        "its nodes are numbered by name: 'ant' is node 0, 'dog' is node 3");
}

TEST_CASE("names that are more or fewer than the nodes are refused") {
  CHECK(complaint("ant bee\nbee cat\n", 4) == ": names 3 nodes, and swarm.nodes is 4");
  CHECK(complaint("ant bee\nbee cat\n", 2) ==
        ", line 2: names more nodes than the 2 of swarm.nodes, one is 'cat'");
  CHECK(complaint("ant ant\nbee cat\n", 3) ==
        ", line 1: expected two different nodes, found 'ant'");
}

TEST_CASE("graphs in other formats are refused by name") {
  const auto begins = [](const std::string& text, const std::string& why) {
    CAPTURE(text);
    CHECK(complaint(text, 4).find(why) == 0);
  };
  begins("%%MatrixMarket matrix coordinate pattern symmetric\n4 4 4\n2 1\n",
         ", line 1: this is a Matrix Market file, not an edge list: two nodes a line");
  begins("0 1 3\n1 2\n2 3\n3\n", ", line 4: expected two nodes, found '3'; an adjacency list");
  begins("0 1 2\n1 2 3\n2 3 0\n3 0 1\n", ": this may be an adjacency list");
  begins("0 1 2\n", ": this may be an adjacency list");
  begins("<graphml>\n", ", line 1: this is XML");
}

TEST_CASE("a topology that comes from no list has no remark") {
  CHECK(starling::actors::remark_of(*build(kinds::ring{}, 4)).empty());
  CHECK(starling::actors::remark_of(*build(kinds::regular{2}, 5)).empty());
}

TEST_CASE("a disconnected edge list names a node that is not reached") {
  CHECK(complaint("0 1\n2 3\n", 4) ==
        ": joins not all of the 4 nodes, no path leads from node 0 to node 2; every node must be "
        "reachable from every other");
  CHECK(complaint("", 2) ==
        ": joins not all of the 2 nodes, no path leads from node 0 to node 1; every node must be "
        "reachable from every other");
}

TEST_CASE("an edge list that is not there is named") {
  CHECK(refusal(kinds::edges{"/no/such/file.edges"}, 3) ==
        "edge list /no/such/file.edges: cannot be opened for reading");
  const std::string folder = std::filesystem::temp_directory_path().string();
  CHECK(refusal(kinds::edges{folder}, 3) == "edge list " + folder + ": cannot be read to its end");
}
