using System.Text.Json;
using System.Text.RegularExpressions;

namespace Labs.Reporting.Tests;

public sealed class ClassroomFileTests
{
    [Test]
    public void The_file_is_one_line_of_base64()
    {
        Assert.That(Output.Classroom(Samples.Hostile()), Does.Match(@"\A[A-Za-z0-9+/]+={0,2}\n\z"));
    }

    [Test]
    public void The_file_has_the_members_and_types_that_the_reporter_reads()
    {
        var file = Output.ClassroomJson(Samples.Partial());

        Assert.That(Members(file), Is.EqualTo("version status max_score tests"));
        Assert.That((file.GetProperty("version").GetInt32(), file.GetProperty("status").GetString()), Is.EqualTo((1, "fail")));
        foreach (var test in file.GetProperty("tests").EnumerateArray())
        {
            Assert.That(Members(test), Is.EqualTo("name status score max_score message test_code filename line_no duration"));
            Assert.That(test.GetProperty("score").ValueKind, Is.EqualTo(JsonValueKind.Number), "strings would be concatenated, not added");
            Assert.That(test.GetProperty("status").GetString(), Is.AnyOf("pass", "fail"));
        }
    }

    [Test]
    public void The_reporters_table_agrees_with_its_total()
    {
        // The table uses the share of passed tests, and the sum uses their scores. With a single test for each runner, both are all or
        // nothing.
        var report = Samples.Report(Samples.Test("A", "A", 4, 4), Samples.Test("B", "A", 6, 0));

        var tests = Output.ClassroomJson(report).GetProperty("tests").EnumerateArray().ToList();

        int table = tests.Sum(test => test.GetProperty("status").GetString() == "pass" ? test.GetProperty("max_score").GetInt32() : 0);
        Assert.That(table, Is.EqualTo(tests.Sum(test => test.GetProperty("score").GetInt32())).And.EqualTo(4));
    }

    [Test]
    public void Text_that_the_reporter_does_not_escape_cannot_be_a_command()
    {
        foreach (var report in (StudentReport[])[Samples.Hostile(), Samples.Refused("::error::x\n::notice::y")])
        {
            foreach (var test in Output.ClassroomJson(report).GetProperty("tests").EnumerateArray())
            {
                string[] printed = [.. new[] { "name", "message", "test_code" }.Select(member => test.GetProperty(member).GetString()!)];
                Assert.That(printed, Is.All.Not.Contains("\n").And.All.Not.Contains("##["));
                Assert.That(printed.Where(line => Regex.IsMatch(line, @"^\s*::")), Is.Empty);
            }
        }
    }

    private static string Members(JsonElement element) => string.Join(' ', element.EnumerateObject().Select(member => member.Name));
}
