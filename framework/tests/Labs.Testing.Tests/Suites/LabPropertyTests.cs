using System.Text;
using System.Text.Json;
using CsCheck;
using NUnit.Framework;

namespace Labs.Testing.Tests.Suites;

/// <summary>Checks lab.json with generated and damaged texts, and in the forms in which editors save it.</summary>
public sealed class LabPropertyTests
{
    private const string Good = """
        {
          "name": "toy", "title": "Zürich's toy", "assembly": "Labs.Toy", "trialMilliseconds": 12, // A comment.
          "parts": [{ "name": "A", "title": "First" }],
          "scenarios": [
            { "name": "One", "points": 5, "trials": 20, "formerNames": ["First", "Second"] },
            { "name": "Two", "points": 0, "trials": 66, "tolerance": "3/100" },
          ],
          "retiredNames": { "1.0.0": { "Ancient": "Second", "Old": "Two" } },
        }
        """;

    [Test]
    public void Any_lab_is_read_as_it_was_written()
    {
        var text = JsonDamage.Text;
        var scenarios = Gen.Select(text, Gen.Int[0, 1000], Gen.Int[1, 100_000], Gen.Int[0, 99], Gen.Int[0, 2]).Array[0, 5];

        JsonDamage.Check(Gen.Select(text.Array[3], text.Array[1, 2], scenarios, Gen.Int[1, 30_000]), 300, drawn =>
        {
            var (names, owns, listed, cost) = drawn;
            var written = listed.Select((one, i) => new
            {
                name = $"{one.Item1}.{i}",
                points = one.Item2,
                trials = one.Item3,
                tolerance = $"{one.Item4}/100",
                formerNames = Enumerable.Range(0, one.Item5).Select(former => $"{i}-{former}").ToArray(),
            }).ToArray();
            object[] parts = [new { name = "A", title = names[0] }];
            string json = JsonSerializer.Serialize(
                new { name = names[0], title = names[1], assembly = names[2], owns, parts, scenarios = written, trialMilliseconds = cost });

            var lab = Lab.Parse(json, "lab.json");

            Assert.That(new[] { lab.Name, lab.Title, lab.Assembly }.Concat(lab.Owns), Is.EqualTo(names.Concat(owns)));
            Assert.That((lab.TrialCost, lab.Parts.Single()), Is.EqualTo((TimeSpan.FromMilliseconds(cost), new LabPart("A", names[0]))));
            Assert.That(
                lab.Scenarios.Select(one => (one.Name, one.Points, one.Trials, $"{one.Tolerance}", string.Join(' ', one.FormerNames))),
                Is.EqualTo(written.Select(one => (one.name, one.points, one.trials, one.tolerance, string.Join(' ', one.formerNames)))));
        });
    }

    [Test]
    public void Any_text_gives_a_lab_or_an_error_with_a_line() => JsonDamage.Check(JsonDamage.Of(Good), 2000, text =>
    {
        try
        {
            Assert.That(Lab.Parse(text, "lab.json").Scenarios.SelectMany(scenario => scenario.Names), Is.Unique);
        }
        catch (LabException error)
        {
            Assert.That(error.Message, Does.Match(@"^lab\.json, line [1-9][0-9]*: "));
        }
    });

    [Test]
    public void Optional_members_have_defaults_and_old_names_belong_to_their_scenarios()
    {
        var lab = Lab.Parse(Good, "lab.json");

        Assert.That((lab.Owns.Single(), lab.BuildsOn.Count), Is.EqualTo(("src/**/*.cs", 0)));
        Assert.That(lab.Scenarios.Select(one => string.Join(' ', one.Names)), Is.EqualTo(["One First Second Ancient", "Two Old"]));
    }

    [TestCase("\"Second\"]", "\"Two\"]", "line 6: scenarios has \"Two\" twice; keep one.")]
    [TestCase("\"Old\":", "\"First\":", "line 8: retiredNames.1.0.0.First is a name that a scenario already has; remove the line.")]
    [TestCase("1.0.0", "old", "line 8: retiredNames.old is not a release; write a version such as 1.0.0.")]
    public void An_old_name_must_select_exactly_one_scenario(string good, string bad, string message) => Assert.That(
        () => Lab.Parse(Good.Replace(good, bad, StringComparison.Ordinal), "lab.json"),
        Throws.InstanceOf<LabException>().With.Message.EqualTo($"lab.json, {message}"));

    [Test]
    public void A_lab_file_is_the_same_in_each_usual_encoding([Values("utf-8", "utf-16", "utf-16BE")] string encoding) =>
        Assert.That(Load(Good.ReplaceLineEndings("\r\n"), Encoding.GetEncoding(encoding)).Title, Is.EqualTo("Zürich's toy"));

    [Test]
    public void A_lab_file_in_a_code_page_is_refused() => Assert.That(
        () => Load(Good, Encoding.Latin1),
        Throws.InstanceOf<LabException>().With.Message.Match(@", line \d+: the text is not valid UTF-8; save the file as UTF-8\.$"));

    [Test]
    public void A_lab_file_of_more_than_a_megabyte_is_refused() => Assert.That(
        () => Load(Good.PadRight((1024 * 1024) + 1), Encoding.Latin1),
        Throws.InstanceOf<LabException>().With.Message.Contains("is larger than 1 MB"));

    private static Lab Load(string text, Encoding encoding)
    {
        string path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, text, encoding);
            return Lab.Load(path);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
