using System.Text.RegularExpressions;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests that each command leaves the trial that it has shown for a debugger.</summary>
public sealed class DebugTests
{
    [Test]
    public void The_debugger_gets_the_trial_that_was_shown_last_or_its_shrunk_run()
    {
        using var course = Forgetful();
        Assert.That(course.Run("debug").Error, Does.StartWith("labs: no failure was shown yet"));

        string trial = Regex.Match(course.Grade("--scenario", "Search*").Output, "lab replay (.*)").Groups[1].Value;
        string[] shrink = ["shrink", .. trial.Split(' ')];
        Assert.That(course.Run("debug").Output, Does.Contain($"runs the trial with seed {shrink[^1]} of 'Search in crashes'"));
        Assert.That(new RememberedSeeds(course.Root).Of("keeper", "Search_in_crashes").Select(Seeds.Format), Is.EqualTo([shrink[^1]]));

        course.Run(shrink);
        course.Grade("--scenario", "Search*");
        Assert.That(course.Run("debug").Output, Does.Contain("the shrunk run").And.Contain(".labs/keeper/Search_in_crashes.shrunk.html\n"));

        // The number is from the picture that the grade has just named.
        int number = new ShownTrialStore(course.Root).Last()!.LastEvent;
        Assert.That(
            course.Run("debug", "--event", $"{number}").Output,
            Does.Contain("the trial with seed").And.Contain($"Search_in_crashes.html\n  stop     before event {number}, "));
        Assert.That(course.Run("debug", "--event", "99999").Error, Does.Contain("last event of .labs/keeper/Search_in_crashes.html"));
        Assert.That(course.Run("debug", "--event", "0").Output, Does.Contain("the shrunk run").And.Not.Contain("stop"));
    }

    [Test]
    public void Without_a_scenario_replay_and_shrink_take_the_last_failure()
    {
        using var course = Forgetful();
        Assert.That(course.Run("replay").Error, Does.StartWith("labs: no failure was shown yet"));

        string[] replay = Regex.Match(course.Grade("--scenario", "Search*").Output, "lab (replay .*)").Groups[1].Value.Split(' ');

        Assert.That(course.Run("replay").Output, Does.Contain("Trace hash").And.EqualTo(course.Run(replay).Output));
        Assert.That(course.Run("shrink", "keeper").Output, Does.Contain("Search_in_crashes.shrunk.html"));
    }

    [Test]
    public void A_search_leaves_its_shrunk_run_and_a_replay_of_it_changes_nothing()
    {
        using var course = Forgetful();

        string found = course.Run("search", "keeper", "--jobs", "1", "--seed", "0x1").Output;
        string afterSearch = course.Run("debug").Output;
        course.Run(Regex.Match(found, "lab (replay .*)").Groups[1].Value.Split(' '));

        Assert.That(afterSearch, Does.StartWith("The debugger runs the shrunk run").And.Contain("Search_in_crashes.shrunk.html\n"));
        Assert.That(course.Run("debug").Output, Is.EqualTo(afterSearch));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Windows doesn't replace an open file.")]
    public void A_picture_is_replaced_while_another_command_has_it_open()
    {
        using var course = Forgetful();
        const string Picture = ".labs/keeper/Search_in_crashes.html";
        course.Write(Picture, "old");
        using var other = File.OpenText(course.PathOf(Picture));

        var outcome = course.Grade("--scenario", "Search*");

        Assert.That(outcome.Output, Does.Contain($"picture  {Picture}"));
        Assert.That(File.ReadAllText(course.PathOf(Picture)), Does.Contain("Search in crashes"));
        Assert.That(other.ReadToEnd(), Is.EqualTo("old"));
    }

    [Test]
    public void An_own_scenario_is_debugged_in_my_tests()
    {
        using var course = new KeeperCourse();
        course.WriteMine(MyTestsTests.Failing);

        course.Grade("--mine");

        Assert.That(course.Run("replay", "keeper").Output, Does.Contain("Trace hash"));
        Assert.That(course.Run("debug").Output, Does.EndWith("debug the test It_forgets of labs/keeper/my-tests\n"));
    }

    [Test]
    public void A_secret_seed_is_not_left_for_a_debugger()
    {
        using var course = Forgetful();
        course.Write("secret", "a secret that is long enough for a class of students");

        var outcome = course.Grade("--seed-secret", "secret", "--trials", "1");

        Assert.That(outcome.Output, Does.Contain("Start here"));
        Assert.That(course.PathOf(".labs"), Does.Not.Exist);
    }

    [Test]
    public void The_last_failure_of_another_submission_is_repeated_on_that_code_or_refused()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        foreach (string file in Directory.GetFiles(course.PathOf("labs/keeper/src"), "*.cs"))
            course.Write($"ada/keeper/src/{Path.GetFileName(file)}", File.ReadAllText(file));
        course.Write("ada/keeper/src/KeeperServer.cs", server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        course.Grade("--submission", "ada", "--trials", "1");

        var replay = LabsProcess.RunWith([("LABS_ROOT", course.Root)], course.PathOf("labs"), "replay");

        Assert.That(replay.Status, Is.EqualTo(1), replay.Error);
        Assert.That(replay.Output, Does.StartWith("Using the code of the last failure: --submission ../ada\n"));
        Assert.That(course.Run("shrink", "--jobs", "1").Output, Does.Contain("Saved in"));
        Assert.That(course.Run("debug").Error, Does.Contain("found with --submission ada, but a debugger"));
        Assert.That(course.Run("debug", "--event", "0").Output, Does.StartWith("Note: the last failure was found with --submission ada"));
        Directory.Delete(course.PathOf("ada"), recursive: true);
        Assert.That(course.Run("replay").Error, Does.Contain("found in ada, which doesn't exist anymore; name the code to run with"));
        Assert.That(course.Run("replay", "--submission", "labs").Output, Does.Contain("Passed after"));
    }

    [Test]
    public void Shrinking_again_replaces_its_own_file_and_keeps_an_edited_one()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        course.Grade("--trials", "1");
        course.Run("shrink", "--jobs", "1");
        Assert.That(course.Run("shrink", "--jobs", "1").Output, Does.Contain("Saved in").And.Not.Contain("moved"));
        string saved = Directory.GetFiles(course.PathOf(".labs"), "keeper-*").Single();
        File.AppendAllText(saved, "\n\n");
        string edited = File.ReadAllText(saved);

        Assert.That(course.Run("shrink", "--jobs", "1").Output, Does.Contain("You have edited these files"));
        Assert.That(File.ReadAllText(Directory.GetFiles(course.PathOf(".labs"), "keeper-*-kept-1.*").Single()), Is.EqualTo(edited));
    }

    [Test]
    public void A_debugger_takes_the_failure_of_a_submission_that_names_the_own_code()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        course.Grade("--submission", "labs/keeper", "--trials", "1");

        var debug = course.Run("debug");

        Assert.That(debug.Output, Does.StartWith("The debugger runs "), debug.Error);
    }

    [TestCase(null, "lower", "")]
    [TestCase("lower", "", "lower")]
    public void The_last_failure_keeps_its_lower_labs_unless_the_command_names_others(string? model, string references, string models)
    {
        using var folder = new ScratchFolder();
        var trials = new ShownTrialStore(folder.Path);
        var shown = new ShownTrial("upper", "It_works", new Attempt(1, 3, Schedule.Everything), 7) { References = ["lower"] };
        trials.MarkAsLatest(trials.Save(shown));
        var given = new SubmissionChoice(new LabCatalog(folder.Path), null, []) { WithModel = model is null ? null : [model] };

        var choice = given.WithDefaultsFrom(trials.Last(), _ => { });

        Assert.That(string.Concat(choice.WithReference), Is.EqualTo(references));
        Assert.That(string.Concat(choice.WithModel!), Is.EqualTo(models));
    }

    [Test]
    public void The_paths_of_a_report_begin_at_the_working_directory()
    {
        using var course = Forgetful();
        course.Write("lab", "");
        course.Write("labs/keeper/README.md", "");
        string here = course.PathOf("labs");

        string report = LabsProcess.RunWith([("LABS_ROOT", course.Root)], here, "grade", "keeper", "--trials", "1", "--jobs", "1").Output;

        var paths = Regex.Matches(report, @"(?m)^  (?:test|read|picture|run) +([^\s#:]+)")
            .Select(match => match.Groups[1].Value).ToList();
        Assert.That(paths, Has.Count.EqualTo(4), report);
        Assert.That(paths.Select(path => Path.Combine(here, path)), Has.All.Exist);
    }

    [Test]
    public void Outside_a_repository_a_report_names_the_page_of_the_installed_tool()
    {
        using var folder = new ScratchFolder();
        var catalog = new LabCatalog(folder.Path, BuiltIn: LabsProcess.Root);

        string text = new SourcePaths(new SubmissionChoice(catalog, null, []), root: null).InTerminal("labs/keeper/README.md#saving");

        Assert.That(text, Does.EndWith("#saving"));
        Assert.That(Path.Combine(folder.Path, text[..^"#saving".Length]), Does.Exist);
    }

    internal static KeeperCourse Forgetful()
    {
        var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        return course;
    }
}
