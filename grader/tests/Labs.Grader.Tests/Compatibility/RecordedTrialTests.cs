using System.Collections.Concurrent;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks the promise of the same trials: a trial that differs from the last release's needs the mark that says so.</summary>
/// <remarks>That release wrote the recordings with <c>labs record</c>. Today's trials and their limits also need approval, whatever is
/// marked.</remarks>
[Category("Thorough")]
public sealed class RecordedTrialTests
{
    private static readonly string LastRelease = Directory.EnumerateDirectories(Releases.Folder)
        .Select(folder => Path.GetFileName(folder)).Where(Release.IsVersion).MaxBy(Version.Parse)!;

    private readonly ConcurrentDictionary<(string Lab, string Scenario), ScenarioSample> _samples = new();

    // A new lab gets its recording with its first release.
    private static IEnumerable<BuiltLab> Recorded => BuiltLab.All.Where(lab => File.Exists(RecordingOf(lab)));

    [Test]
    public void The_last_release_has_recorded_its_labs() => Assert.That(Recorded, Is.Not.Empty);

    [TestCaseSource(nameof(Recorded))]
    public void A_trial_differs_from_that_of_the_last_release_only_if_its_scenario_is_marked(BuiltLab lab)
    {
        List<string> unmarked = [];
        foreach (string[] words in File.ReadLines(RecordingOf(lab)).Select(line => line.Split(' ')))
        {
            var scenario = lab.Suite.Find(words[0]) ?? throw new AssertionException($"{words[0]} is gone; list it in formerNames");
            bool isMarked = !Release.HasSameTrials(LastRelease) || Release.IsBefore(LastRelease, scenario.DrawnSince);
            if (isMarked) continue;
            var result = SampleOf(lab, scenario).ResultOf(Seeds.Parse(words[1]));
            if (result.Run.TraceHash != Seeds.Parse(words[3]) || $"{result.Verdict}" != words[2]) unmarked.Add(scenario.Name);
        }

        Assert.That(unmarked.Distinct(), Is.Empty, $"These trials differ from {LastRelease}; see .github/CONTRIBUTING.md#changed-trials.");
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void The_trials_and_their_limits_are_approved(BuiltLab lab)
    {
        var samples = lab.Suite.Scenarios.Select(scenario => SampleOf(lab, scenario)).ToList();
        var limited = lab.Suite.Rules.Where(rule => rule is TimeRule or AmountRule).Select(rule => rule.Id);

        var unseen = limited.Except(samples.SelectMany(sample => sample.Rules)).Select(id => $"No trial here applies {id}.\n");

        Approved.Check(string.Concat(samples.Select(sample => $"{sample}\n").Concat(unseen)), $"Compatibility/Limits/{lab.Name}");
    }

    [Test]
    public void A_recording_of_an_older_release_can_still_be_compared()
    {
        var outcome = Releases.Run("compare", "kv-server", "1.7.0/recording.txt", "--jobs", "1");

        Assert.That(outcome.Output, Does.Match(@"4 trials of kv-server compared with \S+: \d differ"), outcome.Error);
    }

    private ScenarioSample SampleOf(BuiltLab lab, Scenario scenario) =>
        _samples.GetOrAdd((lab.Name, scenario.Name), _ => new ScenarioSample(lab, scenario));

    private static string RecordingOf(BuiltLab lab) => Releases.PathOf(LastRelease, $"recordings/{lab.Name}.txt");
}
