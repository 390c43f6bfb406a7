#include "tributary/config/fault_domain.h"

#include <gtest/gtest.h>

#include <map>

namespace tributary::config {
namespace {

constexpr const char* kDetector = "/opt/mesosphere/bin/detect_fault_domain";
constexpr const char* kAmazonToken = "PUT http://metadata.test/latest/api/token";
constexpr const char* kAmazon = "GET http://metadata.test/latest/dynamic/instance-identity/document";
constexpr const char* kAzure = "GET http://metadata.test/metadata/instance/compute?api-version=2021-02-01";
constexpr const char* kGoogle = "GET http://metadata.test/computeMetadata/v1/instance/zone";

// What each says; "404" is an answer of that status.
struct FakeNeighbours {
  std::map<std::string, std::string> environment, programs, answers;
  std::vector<std::string> asked;

  Neighbours neighbours() {
    return {[this](const std::string& name) -> std::optional<std::string> {
              const auto found = environment.find(name);
              return found == environment.end() ? std::nullopt : std::optional(found->second);
            },
            [this](const std::string& path) -> Result<std::string> {
              const auto found = programs.find(path);
              if (found == programs.end()) return fail(Errc::kIo, "there is no such program");
              return found->second;
            },
            [this](const HttpQuestion& question) -> Result<std::string> {
              asked.push_back(question.method + " " + question.url);
              headers += question.header + "\n";
              const auto found = answers.find(asked.back());
              if (found == answers.end()) return fail(Errc::kIo, "it did not answer");
              if (found->second == "404") return fail(Errc::kNotFound, "it answered 404");
              return found->second;
            },
            "http://metadata.test"};
  }
  // "region zone source"
  std::string find() {
    const auto found = find_fault_domain(neighbours());
    return found ? found->region + " " + found->zone + " " + found->source : found.error().message;
  }
  std::string headers;
};

constexpr const char* kDomain =
    R"({"fault_domain":{"region":{"name":"aws/eu-west-1"},"zone":{"name":"aws/eu-west-1a"}}})";

TEST(FaultDomain, FirstWhoKnowsTheZone_Wins) {
  FakeNeighbours world;
  world.answers[kAmazonToken] = "t0ken";
  world.answers[kAmazon] = R"({"region": "eu-west-1", "availabilityZone": "eu-west-1c"})";
  EXPECT_EQ(world.find(), "aws/eu-west-1 aws/eu-west-1c the cloud");
  EXPECT_NE(world.headers.find("X-aws-ec2-metadata-token: t0ken\n"), std::string::npos);
  world.environment["MESOS_AGENT_ENDPOINT"] = "10.0.0.7:5051";
  world.answers["GET http://10.0.0.7:5051/state"] = std::string(R"({"domain":)") + kDomain + "}";
  EXPECT_EQ(world.find(), "aws/eu-west-1 aws/eu-west-1a the Mesos agent");
  world.programs[kDetector] = kDomain;
  EXPECT_EQ(world.find(), std::string("aws/eu-west-1 aws/eu-west-1a ") + kDetector);
  world.environment["ZONE"] = "a";
  EXPECT_EQ(world.find(), " a the environment");
  world.environment["REGION"] = "eu";
  EXPECT_EQ(world.find(), "eu a the environment");
}

TEST(FaultDomain, AgentWithoutDomain_TellsItsAttributes) {
  FakeNeighbours world;
  world.environment["MESOS_AGENT_ENDPOINT"] = "agent:5051";
  std::string& state = world.answers["GET http://agent:5051/state"];
  state = R"({"attributes": {"rack": "r7", "region": "eu"}})";
  EXPECT_EQ(world.find(), "eu r7 the Mesos agent");
  state = R"({"attributes": {"rack": "r7", "zone": "b"}})";
  EXPECT_EQ(world.find(), " b the Mesos agent");
  state = R"({"attributes": {"rack": 7.0, "region": 1.5}, "domain": {}})";
  EXPECT_EQ(world.find(), "1.5 7 the Mesos agent");
}

// The answer with a token does not reach containers, unless the instance's hop limit is raised.
TEST(FaultDomain, AmazonsTokenThatDoesNotArrive_IsDoneWithout) {
  FakeNeighbours world;
  world.answers[kAmazon] = R"({"region": "eu-west-1", "availabilityZone": "eu-west-1c"})";
  EXPECT_EQ(world.find(), "aws/eu-west-1 aws/eu-west-1c the cloud");
  EXPECT_EQ(world.headers.find("X-aws-ec2-metadata-token: "), std::string::npos);
  world.answers[kAmazon] = "404";
  EXPECT_NE(world.find().find("HttpPutResponseHopLimit"), std::string::npos);
}

TEST(FaultDomain, EachCloud_IsKnown) {
  FakeNeighbours world;
  world.answers[kAmazonToken] = "404";
  world.answers[kAmazon] = R"({"region": "eu-west-1", "availabilityZone": "eu-west-1c"})";
  EXPECT_EQ(world.find(), "aws/eu-west-1 aws/eu-west-1c the cloud") << "a proxy gives no tokens";
  world.answers[kAmazon] = "404";
  world.answers[kAzure] = R"({"location": "westeurope", "zone": "2", "platformFaultDomain": "0"})";
  EXPECT_EQ(world.find(), "azure/westeurope azure/2 the cloud");
  world.answers[kAzure] = R"({"location": "westeurope", "zone": "", "platformFaultDomain": "1"})";
  EXPECT_EQ(world.find(), "azure/westeurope azure/1 the cloud");
  world.answers[kAzure] = "404";
  world.answers[kGoogle] = "projects/123/zones/us-central1-a";
  EXPECT_EQ(world.find(), "gcp/us-central1 gcp/us-central1-a the cloud");
}

// DC/OS knows the platform's fault domain only, which brokers in several zones may share.
TEST(FaultDomain, Azure_HasTheSameRackWhoeverIsAsked) {
  const std::string domain =
      R"({"fault_domain":{"region":{"name":"azure/westeurope"},"zone":{"name":"azure/0"}}})";
  FakeNeighbours detector, agent;
  detector.programs[kDetector] = domain;
  agent.environment["MESOS_AGENT_ENDPOINT"] = "agent:5051";
  agent.answers["GET http://agent:5051/state"] = R"({"domain":)" + domain + "}";
  for (FakeNeighbours* world : {&detector, &agent}) {
    EXPECT_TRUE(world->find().starts_with("azure/westeurope azure/0 ")) << "the metadata service is silent";
    world->answers[kAzure] = R"({"location": "westeurope", "zone": "2", "platformFaultDomain": "0"})";
    EXPECT_TRUE(world->find().starts_with("azure/westeurope azure/2 "));
  }
}

TEST(FaultDomain, SilentCloud_IsNotAskedForTheOthers) {
  FakeNeighbours world;
  world.find();
  EXPECT_EQ(world.asked, (std::vector<std::string>{kAmazonToken, kAmazon}));
}

TEST(FaultDomain, NobodyKnows_SaysWhatEachAnswered) {
  FakeNeighbours world;
  world.environment["MESOS_AGENT_ENDPOINT"] = "agent:5051";
  world.answers["GET http://agent:5051/state"] = "not JSON";
  world.programs[kDetector] = "{}";
  EXPECT_EQ(world.find(),
            "the environment: ZONE is not set; /opt/mesosphere/bin/detect_fault_domain: no zone reported; "
            "the Mesos agent: no zone reported; the cloud: it did not answer");
}

Values with(const std::string& discovery) {
  Values values;
  values.set("rack.discovery", discovery, {});
  return values;
}

TEST(Locate, Rack_IsSetFromWhatIsFound) {
  FakeNeighbours world;
  world.programs[kDetector] = kDomain;
  Values values = with("require");
  ASSERT_TRUE(locate(values, world.neighbours()));
  EXPECT_EQ(values.get_string("broker.rack"), "aws/eu-west-1a");
  EXPECT_EQ(values.get_string("region"), "aws/eu-west-1");
  EXPECT_EQ(values.origin("broker.rack").where, kDetector);
}

TEST(Locate, WhatIsConfigured_Stays) {
  FakeNeighbours world;
  world.programs[kDetector] = kDomain;
  Values values = with("require");
  values.set("region", "edge", {});
  ASSERT_TRUE(locate(values, world.neighbours()));
  EXPECT_EQ(values.get_string("region"), "edge");
  values = with("require");
  values.set("broker.rack", "r1", {});
  ASSERT_TRUE(locate(values, world.neighbours()));
  EXPECT_EQ(values.get_string("broker.rack"), "r1");
  EXPECT_FALSE(values.is_set("region"));
  values = with("never");
  ASSERT_TRUE(locate(values, world.neighbours()));
  EXPECT_FALSE(values.is_set("broker.rack"));
}

TEST(Locate, NobodyKnows_MattersOnlyWhereARackIsRequired) {
  FakeNeighbours world;
  Values values = with("try");
  EXPECT_TRUE(locate(values, world.neighbours()));
  EXPECT_FALSE(values.is_set("broker.rack"));
  values = with("require");
  const Status refused = locate(values, world.neighbours());
  ASSERT_FALSE(refused);
  EXPECT_TRUE(refused.error().message.starts_with("the rack of this broker is unknown ("))
      << refused.error().message;
}

TEST(RunProgram, Output_IsTakenOfOneThatEndsWell) {
  EXPECT_FALSE(run_program("/usr/bin/pwd").value_or("").empty());
  EXPECT_FALSE(run_program("/usr/bin/false"));
  EXPECT_FALSE(run_program("/no/such/program"));
}

}  // namespace
}  // namespace tributary::config
