using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Defines four commands with which a lab's author checks a suite against a correct solution.</summary>
/// <remarks>
/// <list type="bullet">
/// <item><c>labs soak</c> runs many trials, to show that the suite doesn't fail correct code by bad luck.</item>
/// <item><c>labs phantoms</c> shrinks the failures of mutants (solutions with a deliberate bug), by removing faults as long as the run
/// still fails. Correct code must pass each shrunk run, or else shrinking could blame a student for a bug that isn't there.</item>
/// <item><c>labs record</c> saves a hash of each trial's events.</item>
/// <item><c>labs compare</c> shows whether a later change has altered any of the recorded trials.</item>
/// </list>
/// <para>Unlike grading, these commands run the solution on threads of this process, without a sandbox. They are not for students'
/// code.</para>
/// </remarks>
internal sealed class SoakCommands(CommandContext context)
{
    private const int TrialsMax = 100_000_000;
    private const int CountMax = 100_000;
    private const int GradesMax = 1000;

    private readonly Argument<string> _lab = Inputs.Lab(context);
    private readonly Argument<string> _file = new("FILE") { Description = "The file with the trace hashes" };
    private readonly Option<string?> _submission = Inputs.Value(
        "--submission", "PATH", "A solution that you trust, because it runs without a sandbox (default: the reference solution)");

    // --with-model replaces the solution of an earlier lab, on which this lab builds, with the suite's fake. Only soak offers it.
    private readonly Option<string[]> _models = Inputs.Models();
    private readonly Option<int?> _jobs = Inputs.Jobs();

    public Command MakeSoak()
    {
        var trials = Inputs.Count("--trials", "The number of trials for each scenario (default: 200)", TrialsMax);
        var grades = Inputs.Count("--grades", "Instead of --trials: run each scenario as often as this many grades would", GradesMax);
        var seed = Inputs.Seed("The base seed, from which the seeds of all trials are derived; 'random' picks one (default: 0x1)");
        var part = Inputs.Part();
        var pattern = Inputs.Values(
            "--scenario",
            "PATTERN",
            "Only scenarios whose name contains this; * matches any text, and needs quotation marks; can be repeated");
        var subsets = Inputs.Count(
            "--subsets",
            "Repeat each trial N times, each time with a random subset of its faults and delays; no repetition may fail",
            CountMax,
            min: 0);
        var servers = Inputs.Count(
            "--servers",
            "Run only the scenarios that normally have more than N servers, and give them N. This tests the suite with the smaller "
            + "clusters that students can choose in a .plan file",
            max: 1024);
        var command = new Command("soak", "Runs many trials of a correct solution, and shows how near it came to each limit.")
        {
            _lab, _submission, part, pattern, trials, grades, seed, subsets, servers, _jobs, _models,
        };
        command.SetAction(parsed =>
        {
            var trialsOf = TrialsOf(parsed.GetValue(trials), parsed.GetValue(grades));
            var (suite, loadSolution) = Open(parsed);
            int? serverCount = parsed.GetValue(servers);
            // Here a pattern matches anywhere in a name, and not only the whole name.
            string[] patterns = [.. (parsed.GetValue(pattern) ?? []).Select(text => $"*{text}*")];
            var scenarios = ScenarioChoice.Choose(suite, parsed.GetValue(part), patterns)
                .Where(scenario => serverCount is null || serverCount < scenario.Servers)
                .ToList();
            if (scenarios.Count == 0)
                throw new InputException($"no scenario has more servers than {serverCount}; give --servers a smaller number");
            var soak = new Soak(
                loadSolution(), trialsOf, Seed: parsed.GetValue(seed) ?? 1, Subsets: parsed.GetValue(subsets) ?? 0, serverCount);
            return Status(() =>
            {
                bool hasPassed = soak.Run(scenarios, Threads(parsed));
                if (!hasPassed) return false;
                // A suite can declare properties that apply only in certain situations. Warn about each property whose situation no trial
                // of a grade reaches, because it tests nothing. FindIn runs those trials itself.
                var unused = UnusedProperties.FindIn(suite, () => soak.Subject, context.Cancel);
                unused.ForEach(line => context.Print($"WARNING: {line}"));
                return true;
            });
        });
        return command;
    }

    public Command MakePhantoms()
    {
        var attempts = Inputs.Count("--attempts", "How many attempts to make at shrinking each mutant's failure (default: 300)", CountMax);
        var every = Inputs.Count("--every", "Only every N-th mutant", CountMax);
        var command = new Command(
            "phantoms", "Looks for false alarms: checks that the reference solution passes each mutant's shrunk failing run.")
        {
            _lab, attempts, every, _jobs,
        };
        command.SetAction(parsed =>
        {
            var catalog = LabCatalog.Find(context);
            var search = new PhantomSearch(catalog, catalog.LoadSuite(parsed.GetRequiredValue(_lab)), parsed.GetValue(attempts) ?? 300);
            return Status(() => search.Run(parsed.GetValue(every) ?? 1, Threads(parsed)));
        });
        return command;
    }

    public Command MakeRecord()
    {
        var trials = Inputs.Count("--trials", "The number of trials for each scenario (default: 20)", max: 10_000);
        var command = new Command("record", "Records a hash of each trial's events (its trace), to compare with after a change.")
        {
            _lab, _file, _submission, trials, _jobs,
        };
        command.SetAction(parsed => Status(() =>
        {
            OpenRecording(parsed).Record(parsed.GetValue(trials) ?? 20, context.PathOf(parsed.GetRequiredValue(_file)));
            return true;
        }));
        return command;
    }

    public Command MakeCompare()
    {
        var command = new Command("compare", "Runs recorded trials again, and lists those whose trace hash has changed.")
        {
            _lab, _file, _submission, _jobs,
        };
        command.SetAction(parsed => Status(() => OpenRecording(parsed).Compare(context.PathOf(parsed.GetRequiredValue(_file)))));
        return command;
    }

    // Returns a function that gives the number of trials to run for a scenario. Scenario.Trials is the number that one grade runs.
    private static Func<Scenario, int> TrialsOf(int? trials, int? grades) => (trials, grades) switch
    {
        (not null, not null) => throw new InputException("--trials and --grades both set the number of trials; give only one of them"),
        (_, { } gradeCount) => scenario => (int)Math.Min((long)gradeCount * scenario.Trials, TrialsMax),
        _ => _ => trials ?? 200,
    };

    // Runs a command's work, and returns the exit status. A SubjectException means that the solution can't be loaded, or lacks a class that
    // the suite needs. It is rethrown as an InputException, which is reported as the user's mistake.
    private static int Status(Func<bool> passes)
    {
        try
        {
            return passes() ? ExitStatus.Passed : ExitStatus.PointsLost;
        }
        catch (SubjectException error)
        {
            throw new InputException(error.Message);
        }
    }

    // Loads the lab's suite. Compiling the solution (the Subject under test) is left to LoadSolution, so that a command can reject wrong
    // input first.
    private (Suite Suite, Func<Subject> LoadSolution) Open(ParseResult parsed)
    {
        var catalog = LabCatalog.Find(context);
        var suite = catalog.LoadSuite(parsed.GetRequiredValue(_lab));
        // Without --with-model, this gives the course's default.
        var models = ModelChoice.Choose(suite.Suite.Lab, Inputs.ModelsIn(parsed, _models), withReference: []);
        return (suite.Suite, () => TrustedSolution.Load(catalog, suite, context.PathOf(parsed.GetValue(_submission)), models));
    }

    private TraceRecording OpenRecording(ParseResult parsed)
    {
        var (suite, loadSolution) = Open(parsed);
        return new TraceRecording(suite, loadSolution, Threads(parsed));
    }

    private TrialThreads Threads(ParseResult parsed) => new(Inputs.JobsIn(parsed, _jobs), context);
}
