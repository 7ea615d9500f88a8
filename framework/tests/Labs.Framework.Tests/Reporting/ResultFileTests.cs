using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Reporting.Tests;

public sealed class ResultFileTests
{
    private const string Expected = """
        {
          "schema": "labs-result/1",
          "lab": "raft",
          "submission": "alice",
          "submissionHash": "aa",
          "baseSeed": "0x00000000000000ab",
          "score": 3,
          "maxScore": 8,
          "tests": [
            {
              "name": "A_leader_is_elected",
              "part": "A",
              "points": 3,
              "score": 3,
              "verdict": "passed",
              "trials": 20,
              "passed": 20,
              "failed": 0,
              "inconclusive": 0,
              "failures": [],
              "virtualSeconds": 0.1000002,
              "rpcs": 7,
              "events": 9
            },
            {
              "name": "Nothing_is_lost",
              "part": "B",
              "points": 5,
              "score": 0,
              "verdict": "inconclusive",
              "trials": 3,
              "passed": 1,
              "failed": 1,
              "inconclusive": 1,
              "failures": [
                {
                  "trial": 1,
                  "seed": "0x0000000000000001",
                  "kind": "safety",
                  "reason": "'x' <was> \"lost\"",
                  "traceHash": "0x00000000000000ff",
                  "replay": "again 1"
                },
                {
                  "trial": 2,
                  "seed": "0xffffffffffffffff",
                  "kind": "hang",
                  "reason": "no result",
                  "traceHash": null,
                  "replay": "again 2"
                }
              ],
              "virtualSeconds": 60,
              "rpcs": 0,
              "events": 0
            }
          ],
          "wallSeconds": 1.235,
          "walls": [
            "memory",
            "tcp"
          ],
          "virtualSeconds": 60.1000002,
          "framework": "1.0.0",
          "suiteHash": "bb"
        }

        """;

    [Test]
    public void A_result_is_written_exactly_as_its_schema_requires()
    {
        using var file = new MemoryStream();

        ResultFile.Write(file, Result());

        Assert.That(Encoding.UTF8.GetString(file.ToArray()), Is.EqualTo(Expected));
    }

    [Test]
    public void The_optional_members_are_written_in_their_order_and_read_back()
    {
        var result = Result() with
        {
            Refusal = "naïve <code>",
            Notes = ["one"],
            Commit = "cc",
            HandedInAt = new DateTimeOffset(2026, 3, 4, 5, 6, 7, TimeSpan.FromHours(8)),
            Shard = "1/2",
            ShardOf = "dd",
        };
        const string End = """
              "suiteHash": "bb",
              "refusal": "naïve <code>",
              "notes": [
                "one"
              ],
              "commit": "cc",
              "handedInAt": "2026-03-04T05:06:07+08:00",
              "shard": "1/2",
              "shardOf": "dd"
            }

            """;

        string text = Text(file => ResultFile.Write(file, result));

        Assert.That(text, Does.EndWith(End));
        Assert.That(Text(file => ResultFile.Write(file, ResultReader.Read(Encoding.UTF8.GetBytes("\uFEFF" + text)))), Is.EqualTo(text));
    }

    [TestCase("labs-result/1", "labs-result/2", "its schema is labs-result/2")]
    [TestCase("\"lab\": \"raft\",", "", "the file lacks 'lab'")]
    [TestCase("\"rpcs\": 7,", "", "tests[0] lacks 'rpcs'")]
    [TestCase("\"lab\": \"raft\"", "\"lab\": null", "lab in line 3 has a wrong value")]
    [TestCase("\"lab\": \"raft\"", "\"lab\": raft", "line 3 is not valid JSON")]
    [TestCase("0x00000000000000ab", "171", "baseSeed in line 6 has a wrong value")]
    [TestCase("\"verdict\": \"passed\"", "\"verdict\": \"good\"", "tests[0].verdict in line 15 has a wrong value")]
    [TestCase("\"failures\": []", "\"failures\": [null]", "an entry of failures is null")]
    public void The_error_for_a_damaged_result_names_the_place(string right, string wrong, string message) => Assert.That(
        () => ResultReader.Read(Encoding.UTF8.GetBytes(Expected.Replace(right, wrong, StringComparison.Ordinal))),
        Throws.TypeOf<FormatException>().With.Message.EqualTo($"not a result of the schema labs-result/1: {message}"));

    [Test]
    public void The_published_JSON_schema_is_current()
    {
        string published = Path.Combine(Folder(), "../../../../grader/reference/result.schema.json");
        string current = Text(ResultSchema.Write);

        ApprovedFile.Check(current, published);
    }

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;

    private static string Text(Action<Stream> write)
    {
        using var file = new MemoryStream();
        write(file);
        return Encoding.UTF8.GetString(file.ToArray());
    }

    private static LabResult Result() => new()
    {
        Lab = "raft",
        Submission = "alice",
        SubmissionHash = "aa",
        BaseSeed = 0xab,
        WallTime = TimeSpan.FromTicks(12_345_678),
        Sandbox = SandboxFeatures.Tcp | SandboxFeatures.Memory,
        Framework = "1.0.0",
        SuiteHash = "bb",
        Tests =
        [
            new TestResult
            {
                Name = "A_leader_is_elected",
                Part = "A",
                Points = 3,
                Score = 3,
                Verdict = TestVerdict.Passed,
                Passed = 20,
                Failed = 0,
                Inconclusive = 0,
                Failures = [],
                VirtualTime = TimeSpan.FromTicks(1_000_002),
                Rpcs = 7,
                Events = 9,
            },
            new TestResult
            {
                Name = "Nothing_is_lost",
                Part = "B",
                Points = 5,
                Score = 0,
                Verdict = TestVerdict.Inconclusive,
                Passed = 1,
                Failed = 1,
                Inconclusive = 1,
                Failures = [Failure(1, 1, "safety", "'x' <was> \"lost\"", 0xff), Failure(2, ulong.MaxValue, "hang", "no result", null)],
                VirtualTime = TimeSpan.FromMinutes(1),
                Rpcs = 0,
                Events = 0,
            },
        ],
    };

    private static TrialFailure Failure(int trial, ulong seed, string kind, string reason, ulong? hash) => new()
    {
        Trial = trial,
        Seed = seed,
        Kind = kind,
        Reason = reason,
        TraceHash = hash,
        Replay = $"again {trial}",
    };
}
