using System.Text.Json.Nodes;

namespace Labs.Grader.Tests;

/// <summary>Checks what Gradescope shows of hidden scenarios before the grades are published.</summary>
[Category("Thorough")]
public sealed class WithheldResultTests
{
    [Test]
    public void Students_see_the_same_whether_or_not_they_pass_the_hidden_scenarios()
    {
        using var course = new VaultCourse();
        File.WriteAllText(course.PathOf("labs/course.json"), """{ "withholdHidden": true }""");

        JsonObject[] files = [Grade(course, "2 * n"), Grade(course, "n < 10 ? 2 * n : 0")];

        Assert.That(files.Select(file => file["tests"]!.AsArray().Sum(test => (int)test!["score"]!)), Is.EqualTo([100, 80]));
        Assert.That(Shown(files[0]), Is.EqualTo(Shown(files[1])).And.Contain(@"80 of 80 points\nHidden scenarios can add up to 20 more."));

        course.Change("\"title\": \"Vault\",", "\"title\": \"Vault\", \"releaseHidden\": \"reports\",");
        Assert.That(Shown(Grade(course, "2 * n")), Does.Contain("100 of 100 points").And.Contain("Thirteen is doubled too"));
    }

    [Test]
    public void A_grade_without_hidden_scenarios_says_that_it_is_incomplete()
    {
        using var course = new VaultCourse();
        course.Change("\"Doubling\"", "\"Doubling\", \"hiddenPoints\": 7");

        Assert.That(Shown(Grade(course, "2 * n")), Does.Contain("This grade is incomplete"));
    }

    private static JsonObject Grade(VaultCourse course, string twice)
    {
        course.Add("student", twice);
        course.Run("grade", "vault", "--submission", "class/student", "--jobs", "1", "--gradescope", "results.json");
        return JsonNode.Parse(course.Read("results.json"))!.AsObject();
    }

    // The time and the submission's hash differ between any two grades.
    private static string Shown(JsonObject file)
    {
        file["tests"]!.AsArray().RemoveAll(test => (string?)test!["visibility"] == "after_published");
        file.Remove("execution_time");
        file["extra_data"]!.AsObject().Remove("submissionHash");
        return file.ToJsonString();
    }
}
