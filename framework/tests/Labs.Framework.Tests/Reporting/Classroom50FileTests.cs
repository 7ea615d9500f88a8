using System.Text.Json;

namespace Labs.Reporting.Tests;

/// <summary>Tests the rules of Classroom 50's schema for results.</summary>
public sealed class Classroom50FileTests
{
    private static readonly string[] Members =
    [
        "schema", "classroom", "assignment", "assignment_type", "owner", "submission", "commit", "release", "review", "datetime", "score",
        "max-score", "tests",
    ];

    private static readonly (string, string)[] Environment =
    [
        ("CLASSROOM", "ds-2026"), ("ASSIGNMENT", "raft-a"), ("ASSIGNMENT_TYPE", "group"), ("OWNER", "bob"),
        ("SUBMISSION_TAG", "submit/2026-11-22T07-00-00Z-a1b2c3d"), ("COMMIT_URL", "https://example.org/c"),
        ("RELEASE_URL", "https://example.org/r"), ("REVIEW_URL", "https://example.org/v"),
    ];

    [Test]
    public void The_file_contains_the_data_that_the_classroom_passed()
    {
        var file = Output.Classroom50(Samples.Partial(), Environment);

        Assert.That(
            "schema classroom assignment assignment_type owner submission commit release review datetime".Split(' ')
                .Select(member => file.GetProperty(member).GetString()),
            Is.EqualTo(
            [
                "classroom50/result/v1", "ds-2026", "raft-a", "group", "bob", "submit/2026-11-22T07-00-00Z-a1b2c3d",
                "https://example.org/c", "https://example.org/r", "https://example.org/v", "2026-11-22T07:00:00Z",
            ]));
    }

    [Test]
    public void The_file_is_valid_even_outside_of_a_classroom([Values] bool isHostile)
    {
        var file = Output.Classroom50(isHostile ? Samples.Hostile() : Samples.OutOfBounds());

        foreach (string member in new[] { "classroom", "assignment", "owner", "commit", "release", "review" })
            Assert.That(file.GetProperty(member).GetString(), Is.Not.Empty, member);
        Assert.That(file.GetProperty("datetime").GetString(), Does.Match(@"^\d{4}-\d{2}-\d{2}T([01]\d|2[0-3]):[0-5]\d:[0-5]\dZ$"));
        Assert.That(file.GetProperty("submission").GetString(), Does.StartWith("submit/"));
        Assert.That(file.GetProperty("assignment_type").GetString(), Is.EqualTo("individual"));
        AssertScores(file);
        foreach (var test in file.GetProperty("tests").EnumerateArray())
        {
            Assert.That(test.GetProperty("test-name").GetString(), Is.Not.Empty);
            Assert.That(test.GetProperty("passed").ValueKind, Is.AnyOf(JsonValueKind.True, JsonValueKind.False));
            AssertScores(test);
        }
    }

    [Test]
    public void The_file_has_the_members_of_the_schema_and_no_others()
    {
        foreach (var report in (StudentReport[])[Samples.Partial(), Samples.Refused(), Samples.Report()])
            Assert.That(Output.Classroom50(report).EnumerateObject().Select(member => member.Name), Is.EqualTo(Members));
    }

    [TestCase("team", "team")]
    [TestCase("GROUP", "group")]
    [TestCase("pairs", "individual")]
    public void The_type_of_an_assignment_is_always_one_of_the_schema(string given, string written)
    {
        var file = Output.Classroom50(Samples.Partial(), ("ASSIGNMENT_TYPE", given));

        Assert.That(file.GetProperty("assignment_type").GetString(), Is.EqualTo(written));
    }

    [Test]
    public void A_tag_without_the_prefix_of_submissions_gets_it()
    {
        var file = Output.Classroom50(Samples.Partial(), ("SUBMISSION_TAG", "v1"), ("USERNAME", "carol"));

        Assert.That(file.GetProperty("submission").GetString(), Is.EqualTo("submit/v1"));
        Assert.That(file.GetProperty("owner").GetString(), Is.EqualTo("carol"));
        Assert.That(file.GetProperty("datetime").GetString(), Is.EqualTo("1970-01-01T00:00:00Z"));
    }

    private static void AssertScores(JsonElement element)
    {
        Assert.That(element.GetProperty("score").TryGetInt32(out int score), Is.True);
        Assert.That(element.GetProperty("max-score").TryGetInt32(out int most), Is.True);
        Assert.That(score, Is.InRange(0, most));
    }
}
