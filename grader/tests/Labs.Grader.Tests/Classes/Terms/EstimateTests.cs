namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the estimate of the time that a batch will take.</summary>
public sealed class EstimateTests
{
    private const int Trials = 10_000;

    [Test]
    public void A_resume_counts_only_the_trials_of_new_and_changed_submissions()
    {
        using var folder = new ScratchFolder();
        long trialsOfOne = BuiltLab.All.Single(lab => lab.Name == Term.Lab).Suite.Scenarios.Count * (long)Trials;
        foreach (string name in (string[])["ana", "ben", "cy"]) HandIn(name, version: 1);

        Assert.That(Resume(), Does.Contain($" {3 * trialsOfOne:N0} trials would take"));
        Assert.That(Resume(), Does.Not.Contain("would take"));
        Assert.That(Resume("--only", "ana"), Does.Contain($" {trialsOfOne:N0} trials would take"));

        HandIn("ben", version: 2);
        HandIn("di", version: 1);
        Assert.That(Resume(), Does.Contain($" {2 * trialsOfOne:N0} trials would take"));

        void HandIn(string name, int version) => folder.Write($"class/{name}/Server.cs", MadeUpGrader.SourceOf(new Work(null, version)));

        string Resume(params string[] options) => TermRun.Run(
            folder, ["batch", Term.Lab, "class", "--out", "out", "--resume", "--trials", $"{Trials}", "--jobs", "1", .. options], []);
    }
}
