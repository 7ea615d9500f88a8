using System.CommandLine;
using System.Diagnostics;
using BenchmarkDotNet.Running;
using Labs.Benchmarks;
using Labs.Checking;
using Labs.Checking.Transactions;
using Labs.Grader.Submissions;
using Labs.Testing;

var lab = new Argument<string>("lab") { Description = "The lab's folder under labs/." };
var submission = new Option<string?>("--submission") { Description = "A built folder with the layout of labs/; by default, solutions-private." };
var trials = new Option<int>("--trials") { Description = "Trials of each scenario.", DefaultValueFactory = _ => 200 };
var pairs = new Option<int>("--pairs") { Description = "Pairs of scenario and seed.", DefaultValueFactory = _ => 1000 };
var seed = new Option<string>("--seed") { Description = "The seed that all others come from.", DefaultValueFactory = _ => "0x0000000000000001" };

var heartbeat = new Command("heartbeat", "Prints the events and RPCs per second of five nodes that send heartbeats.");
heartbeat.SetAction(_ => PrintHeartbeat());
var scenarios = new Command("scenarios", "Prints how fast each scenario runs.") { lab, submission, trials };
scenarios.SetAction(r => ScenarioFigures.Print(Load(r), r.GetValue(trials)));
var determinism = new Command("determinism", "Compares trace hashes between two processes.") { lab, submission, pairs, seed };
determinism.SetAction(r => Determinism.Compare(Load(r), r.GetValue(pairs), Seeds.Parse(r.GetValue(seed)!)));
var hashes = new Command("hashes", "Prints the trace hashes that 'determinism' compares.") { lab, submission, pairs, seed };
hashes.SetAction(r => Determinism.Hashes(Load(r), r.GetValue(pairs), Seeds.Parse(r.GetValue(seed)!)).ToList().ForEach(Console.WriteLine));
var checker = new Command("checker", "Prints how long histories of 10,000 operations take to check.");
checker.SetAction(_ => PrintChecks());
var weave = new Command("weave", "Prints how much longer trials take because of the step budget.") { lab, submission, trials };
weave.SetAction(r => WeaveCost.Print(Load(r), r.GetValue(trials)));
var measure = new Command("measure", "Runs the BenchmarkDotNet benchmarks, and passes all further arguments to them.")
{
    TreatUnmatchedTokensAsErrors = false,
};
measure.SetAction(r => { BenchmarkSwitcher.FromAssembly(typeof(Heartbeat).Assembly).Run([.. r.UnmatchedTokens]); });
var compile = new Command("compile", "Prints how long the grader takes to compile and verify 1,000 lines, cold and warm.") { lab };
compile.SetAction(r => CompileFigures.Print(r.GetRequiredValue(lab)));
var students = new Option<int>("--students") { Description = "The size of the class.", DefaultValueFactory = _ => 3000 };
var import = new Command("import", "Prints how long the grader takes to read and match a class from each platform.") { students };
import.SetAction(r => ImportFigures.Print(r.GetValue(students)));
var labs = new Argument<string[]>("labs") { Description = "The labs; by default, all." };
var mutants = new Option<int>("--mutants") { Description = "Mutants to draw in each lab.", DefaultValueFactory = _ => 10 };
var key = new Option<string>("--key") { Description = "Any word. It orders the mutants.", DefaultValueFactory = _ => "marks" };
var skip = new Option<int>("--skip") { Description = "Mutants of each lab to skip, such as those of an earlier draw." };
var reports = new Option<bool>("--reports") { Description = "Prints each report, too." };
var marks = new Command("marks", "Prints how often each kind of cause in a report points at a mutant's edit.")
{
    labs, mutants, key, skip, reports,
};
marks.SetAction(PrintMarks);

var root = new RootCommand("Measures the framework and the grader.")
{
    heartbeat, scenarios, determinism, hashes, checker, weave, measure, compile, import, marks,
};
foreach (string name in (string[])["soak", "phantoms", "record", "compare"]) root.Add(MovedCommand.Make(name, "grader"));
return root.Parse(args).Invoke(new InvocationConfiguration { ProcessTerminationTimeout = null });

LabUnderTest Load(ParseResult result) => new(result.GetValue(lab)!, result.CommandResult.GetValue(submission));

void PrintMarks(ParseResult result)
{
    var catalog = new LabCatalog(Repository.RootAbove(AppContext.BaseDirectory)!) { Progress = Console.Error };
    var chosen = result.GetValue(labs) is [_, ..] given ? given : catalog.Labs();
    var figures = new MarkFigures(catalog, result.GetValue(reports));
    figures.Print(chosen, result.GetValue(mutants), result.GetValue(key)!, result.GetValue(skip));
}

static void PrintHeartbeat()
{
    for (var round = 0; round < 6; round++)
    {
        var start = Stopwatch.GetTimestamp();
        var run = KernelBenchmarks.Run(TimeSpan.FromSeconds(600));
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        Console.WriteLine(
            $"600 virtual s in {seconds:N3} s: {run.Events / seconds:N0} events/s, {run.Calls / seconds:N0} RPCs/s ({run.Events:N0} events, {run.Calls:N0} RPCs)");
    }
}

static void PrintChecks()
{
    foreach (var keys in (int[])[50, 5, 1])
    {
        foreach (var isLegal in (bool[])[true, false])
        {
            var history = RecordedHistory.Make(operations: 10_000, clients: 20, keys, isLegal, seed: 1);
            var times = new List<double>();
            CheckResult? result = null;
            for (var round = 0; round < 31; round++)
            {
                var start = Stopwatch.GetTimestamp();
                result = new LinearizabilityChecker(SequentialModel.Kv).Check(history);
                times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }

            times.Sort();
            Console.WriteLine($"keys {keys,2}: {result!.Verdict,-7} in {times[15]:N2} ms (median of 31), {result.States:N0} configurations");
        }
    }

    PrintTransactions();
}

static void PrintTransactions()
{
    var history = RecordedTransactions.Make(count: 10_000, clients: 20, keys: 50, seed: 1);
    var times = new List<double>();
    for (var round = 0; round < 31; round++)
    {
        var start = Stopwatch.GetTimestamp();
        if (ListAppendChecker.Check(history) is { } anomaly) throw new InvalidOperationException(anomaly.Summary);
        times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
    }

    Console.WriteLine($"{history.Count:N0} transactions: {times[0]:N0} ms at first, {times.Order().ElementAt(15):N0} ms (median of 31)");
}
