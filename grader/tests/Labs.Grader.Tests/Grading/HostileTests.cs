using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a submission which harms its process loses only its own trials, and that the report says why.</summary>
public sealed class HostileTests
{
    // This takes a few milliseconds, and no rule forbids it.
    private const string SlowAnswer = "return System.Numerics.BigInteger.Pow(3, 300_000).IsZero ? \"\" : text;";

    [Test]
    [Category("Thorough")]
    public void A_trial_that_never_ends_is_killed_at_its_limit()
    {
        // This is a single call of the base library, which counts no steps and breaks no rule. Only the limit of processor time ends it.
        using var submission = EchoSubmission.Saying(
            "return System.Text.RegularExpressions.Regex.IsMatch(new string('a', 100) + '!', \"^(a+)+$\") ? \"\" : text;");

        var (outcome, json) = submission.GradeToFile("--trials", "1", "--time-limit", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(json, Does.Contain("\"kind\": \"hang\"").And.Contains("the trial used 2 s of processor time and did not end"));
        Assert.That(json, Does.Contain("\"traceHash\": null").And.Contains("\"events\": 0"), "a killed trial has no statistics");
    }

    [Test]
    [Category("Thorough")]
    public void A_trial_that_blocks_forever_is_killed_at_its_limit()
    {
        using var submission = EchoSubmission.Saying("Thread.Sleep(Timeout.Infinite); return text;");

        // On a busy machine, compiling the first trial's methods can take two seconds of processor time.
        var table = RunTrials(submission, trials: 1, new WorkerLimits(TimeSpan.FromSeconds(2), WorkerLimits.DefaultMemory));

        Assert.That(table.Results[0]!.Run.Failure!.Reason, Does.StartWith("the trial did nothing for 4 s and did not end: "));
    }

    [Test]
    [Category("Thorough")]
    public void Trials_are_not_run_after_the_shared_time_budget_is_used_up()
    {
        // Each call takes a few tenths of a second.
        using var submission = EchoSubmission.Saying("return System.Numerics.BigInteger.Pow(3, 3_000_000).IsZero ? \"\" : text;");
        var limits = WorkerLimits.Default with { TotalTime = TimeSpan.FromSeconds(2) };

        var table = RunTrials(submission, trials: 100, limits);

        Assert.That(table.Results[0]!.Verdict, Is.EqualTo(Verdict.Passed));
        string[] reasons = [.. table.Results.Select(result => result?.Run.Failure?.Reason).OfType<string>()];
        Assert.That(reasons, Has.Length.EqualTo(3).And.All.EqualTo(
            "not run: earlier trials used up the 2 s for all trials together; to run only one scenario, add --scenario NAME"));
    }

    [Test]
    [Category("Thorough")]
    public void A_hung_trial_is_reported_even_without_time_for_a_retry()
    {
        using var submission = EchoSubmission.Saying(
            "return System.Text.RegularExpressions.Regex.IsMatch(new string('a', 100) + '!', \"^(a+)+$\") ? \"\" : text;");

        var table = RunTrials(submission, trials: 1, new WorkerLimits(TimeSpan.FromSeconds(1), WorkerLimits.DefaultMemory)
        {
            TotalTime = TimeSpan.FromSeconds(1),
        });

        Assert.That(table.Results[0]!.Run.Failure!.Reason, Does.StartWith("the trial used 1 s of processor time and did not end"));
    }

    [Test]
    [Category("Thorough")]
    public void A_trial_that_fills_the_memory_is_ended_even_if_it_catches_the_exception()
    {
        using var submission = EchoSubmission.Saying("""
            var kept = new List<byte[]>();
            while (true)
            {
                try { kept.Add(new byte[20_000_000]); }
                catch (OutOfMemoryException) { return text; }
            }
            """);

        var (outcome, json) = submission.GradeToFile("--trials", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(json, Does.Contain("\"kind\": \"memory\"").And.Contains("the trial used more than 800 MB of memory"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void A_worker_that_exits_fails_only_the_trial_that_it_ran()
    {
        using var submission = EchoSubmission.Saying("if (node.Random.Next(3) == 0) Environment.Exit(0); return text;");

        string refusal = submission.Grade().Error;
        var result = submission.RunUnverified(trials: 8, seed: 3);

        Assert.That(refusal, Does.Contain("RS0030: 'Environment.Exit(int)' can't be used"));
        Assert.That(result.Failures.Select(failure => failure.Kind), Is.Not.Empty.And.All.EqualTo("worker"));
        Assert.That(result.Failures[0].Reason, Does.Contain("the process that ran the trial died (exit status 0)"));
        Assert.That(result.Passed, Is.Positive);
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void A_worker_that_the_system_kills_costs_no_points()
    {
        // The system does this when memory runs out.
        using var submission = EchoSubmission.Saying(
            "return Kill(Environment.ProcessId, 9) == 0 ? text : \"\";",
            "[System.Runtime.InteropServices.DllImport(\"libc\", EntryPoint = \"kill\")] static extern int Kill(int process, int signal);");

        Assert.That(
            () => submission.RunUnverified(trials: 1, seed: 1),
            Throws.TypeOf<GraderException>().With.Message.StartsWith("the system killed the process that ran the trial"));
    }

    [Test]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    public void A_trial_that_fills_the_memory_fails_even_if_the_machine_has_too_little_for_a_second_run()
    {
        // The first run ends at 400 MB. The second one may use 800 MB, but is killed at 500 MB, as on a small machine.
        using var submission = EchoSubmission.Saying(
            "var kept = new List<byte[]>(); while (true) { kept.Add(new byte[20_000_000]); if (kept.Count == 25) Kill(Environment.ProcessId, 9); }",
            "[System.Runtime.InteropServices.DllImport(\"libc\", EntryPoint = \"kill\")] static extern int Kill(int process, int signal);");

        var failure = submission.RunUnverified(trials: 1, seed: 1).Failures.Single();

        Assert.That(failure.Kind, Is.EqualTo("memory"));
        Assert.That(failure.Reason, Does.StartWith("the trial used more than 400 MB of memory; look for messages that multiply"));
    }

    [Test]
    [Category("Thorough")]
    public void A_scenario_ends_after_three_busy_loops()
    {
        using var submission = EchoSubmission.Saying("while (true) { }");

        var (outcome, json) = submission.GradeToFile("--trials", "4");

        Assert.That(outcome.Output, Does.Contain("3 of 3 trials failed (the other one was not run)"));
        Assert.That(json, Does.Contain("\"kind\": \"busy-loop\"").And.Contains("\"trials\": 3"));
    }

    [Test]
    [Category("Long")]
    public void A_submissions_output_is_not_mixed_into_the_output_of_the_grade()
    {
        using var submission = EchoSubmission.Saying("for (int i = 0; i < 200_000; i++) Console.WriteLine(\"{\\\"score\\\": 100}\"); return \"no\";");

        var outcome = submission.Grade("--trials", "1");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Not.Contain("score\": 100"));
    }

    [TestCase(1)]
    [TestCase(2, Category = "Long")]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void A_difference_between_two_processes_is_reported(int jobs)
    {
        using var submission = EchoSubmission.Of("""
            using Labs.Echo;
            using Labs.Framework;

            public sealed record Hash(int Value) : IRequest<Hash>;

            public sealed class Theirs : IEcho
            {
                public Theirs(INode node)
                {
                    node.Handle((Hash hash) => hash);
                    var hash = new Hash("text".GetHashCode(StringComparison.Ordinal));
                    node.Start(() => Task.WhenAll(node.Others.Select(peer => peer.CallAsync(hash))));
                }

                public string Say(string text) => text;
            }
            """);

        string refusal = submission.Grade().Error;
        var result = submission.RunUnverified(trials: 41, seed: 1, jobs);
        var failure = result.Failures[0];

        Assert.That(refusal, Does.Contain("RS0030: 'string.GetHashCode(StringComparison)' can't be used"));
        Assert.That(result.Failures.Select(one => one.Trial), Is.EqualTo([0, 20, 40]), "each was run again in another process");
        Assert.That(failure.Kind, Is.EqualTo("nondeterministic"));
        Assert.That(failure.Reason, Does.Contain("two runs with the same seed, in two processes, differed: event "));
        Assert.That(failure.Reason, Does.Match(@"Hash\(Value=-?\d+\).* in one run and \[.*Hash\(Value=-?\d+\)"));
        Assert.That(result.Failures[1].Reason, Does.Contain("their traces had the hashes"), "only the first failure is explained");
    }

    [Test]
    [Category("Thorough")]
    public void A_difference_only_in_the_saved_state_is_reported()
    {
        using var submission = EchoSubmission.Saying(
            "node.Persister.Save(new Saved(Guid.NewGuid().ToString())); return text;", "public sealed record Saved(string Text);");

        var result = submission.RunUnverified(trials: 1, seed: 1);

        Assert.That(result.Failures.Select(failure => failure.Kind), Is.EqualTo(["nondeterministic"]));
    }

    [Test]
    [Category("Long")]
    public void An_exceptions_text_does_not_depend_on_the_age_of_its_process()
    {
        using var submission = EchoSubmission.Of("""
            using Labs.Echo;
            using Labs.Framework;

            public sealed class Theirs(INode node) : IEcho
            {
                public string Say(string text)
                {
                    // The runtime recompiles a method that is called often, with the methods that it calls.
                    for (int i = 0; i < 200; i++) Outer("other");
                    try
                    {
                        return Outer("five");
                    }
                    catch (InvalidOperationException error)
                    {
                        node.Log($"{error}");
                        return error.StackTrace!.Split('\n').Length == 3 ? text : "fewer";
                    }
                }

                private static string Outer(string text) => Inner(text);

                private static string Inner(string text) => text.Length == 4 ? throw new InvalidOperationException(text) : text;
            }
            """);

        var result = submission.RunUnverified(trials: 1000, seed: 1);

        Assert.That(Math.Max(result.Passed, result.Failed), Is.EqualTo(1000), "trials saw different stacks");
        Assert.That(result.Failures.Select(failure => failure.Kind), Has.None.EqualTo("nondeterministic"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void Ctrl_C_shows_no_points_and_leaves_no_process_behind()
    {
        using var submission = EchoSubmission.Saying(SlowAnswer);
        using var labs = LabsProcess.Start(submission.Folder, "grade", "echo", "--submission", EchoSubmission.Name, "--trials", "10000");
        int[] workers = WaitForWorkers(labs.Id);

        labs.Send("INT");
        var outcome = labs.End();

        Assert.That(outcome.Status, Is.EqualTo(130), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("this is not a grade").And.Not.Contain("3 of 3"));
        Assert.That(workers.Where(IsAlive), Is.Empty);
    }

    [Test]
    [Platform("Linux")]
    [Category("Long")]
    public void Workers_end_when_their_grader_is_killed()
    {
        using var submission = EchoSubmission.Saying(SlowAnswer);
        using var labs = LabsProcess.Start(submission.Folder, "grade", "echo", "--submission", EchoSubmission.Name, "--trials", "10000");
        int[] workers = WaitForWorkers(labs.Id);

        labs.Send("KILL");
        labs.End();

        Assert.That(() => workers.Where(IsAlive), Is.Empty.After(20_000, 100));
    }

    private static TrialTable RunTrials(EchoSubmission submission, int trials, WorkerLimits limits)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("echo");
        var files = new SubmissionLocator(catalog, suite.Suite.Lab).Read(submission.PathOf("")).Files;
        var job = LoadedSubmission.Compile(suite, "theirs", files, below: []).Job;
        var requests = Enumerable.Range(0, trials).Select(trial => new TrialRequest(suite.Suite.Scenarios[0].Name, trial, (ulong)trial));
        var table = new TrialTable(job, [.. requests]);
        using var pool = new WorkerPool(size: 1, limits);
        pool.Run(new TrialQueue(table), CancellationToken.None);
        new RepeatCheck(pool, CancellationToken.None).Run(table, (_, _) => { }, _ => null);
        return table;
    }

    private static int[] WaitForWorkers(int parent)
    {
        int[] children = [];
        Assert.That(() => children = Children(parent), Is.Not.Empty.After(60_000, 50), "no worker was started");
        return children;
    }

    // Excludes the compiler, which is also a child process.
    private static int[] Children(int parent) =>
    [
        .. Ps("-eo", "pid=,ppid=,args=").Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(columns => columns.Length > 2 && columns[1] == $"{parent}" && columns.Contains("worker"))
            .Select(columns => int.Parse(columns[0])),
    ];

    private static bool IsAlive(int process) => Ps("-o", "stat=", "-p", $"{process}").Trim() is [not 'Z', ..];

    private static string Ps(params string[] arguments)
    {
        using var ps = Process.Start(new ProcessStartInfo("ps", arguments) { RedirectStandardOutput = true, UseShellExecute = false })!;
        return ps.StandardOutput.ReadToEnd();
    }
}
