using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Chooses the questions of a quiz about one student's own code, so that they fit on two pages.</summary>
/// <remarks>
/// <para>The questions come from simulated runs, so the simulator also knows their answers. Some are about a run of the code as it is, and
/// others about a copy with a planted bug. A <see cref="Hunt"/> lets the student find such a bug. The copies are as untrusted as the
/// submission, so they are compiled and run in the sandbox, too.</para>
/// <para>In <c>Questions</c>, <c>Code</c> has the sources and their changes, and <c>Runs</c> has the runs and their events. <c>Kinds</c>
/// makes the questions, and <c>Sheets</c> writes the files for a whole class. Each kind drafts candidates, rejects the unfair ones, and
/// confirms the rest by replay.</para>
/// <para>A change must preserve this: the same code and seed give the same questions on any machine. All choices come from one generator,
/// so the order of the draws matters. The limits are counts; only <see cref="Runner"/> also has times, to stop code that hangs.</para>
/// </remarks>
internal sealed class Quiz
{
    // The printed lines of a page, and those that the heading takes. See sheet.liquid.
    private const int PageHeight = 70;
    private const int HeadingHeight = 6;

    // The first page has three short questions about runs, and the second has two long ones about bugs.
    private const int ShortQuestions = 3;
    private const int LongQuestions = 2;
    private const int ShortHeightMax = 28;
    private const int LongHeightMax = PageHeight / LongQuestions;

    private const int RunsMax = 48;
    private const int SurveyEventsMax = 40_000;
    private const int SameKindMax = 3;

    // A change costs about a second to compile and try. So that a sheet costs less than a grade, a quick lab gets fewer of them.
    private const int GradeSecondsForChange = 3;
    private const int ChangesMin = 12;
    private const int ChangesMax = 20;

    private readonly Runner _runner;
    private readonly DeterministicRandom _random;
    private readonly List<Run> _runs = [];

    private Quiz(Runner runner, ulong seed) => (_runner, _random) = (runner, new DeterministicRandom(seed));

    /// <summary>Makes the questions.</summary>
    /// <param name="scenarios">The searches from which the runs come.</param>
    /// <exception cref="InputException">No question can be made; the message says why.</exception>
    public static IReadOnlyList<Question> Make(Runner runner, IReadOnlyList<Scenario> scenarios, ulong seed)
    {
        var quiz = new Quiz(runner, seed);
        var failed = quiz.Survey(scenarios);
        runner.Renew();
        var aboutBugs = quiz.AskAboutBugs(scenarios, [.. scenarios.Except(failed.Select(run => run.Scenario))], failed);
        runner.Renew();
        List<Question> questions = [.. InOrder(quiz.AskAboutRuns(aboutBugs)), .. aboutBugs];
        if (questions.Count > 0) return questions;
        throw new InputException(failed.Count == scenarios.Count && failed[0].Result.Run.Failure is { } failure
            ? $"the code fails before there is anything to ask: {Wording.Reason(failure)}"
            : "no run of this code has a moment that a question can show in 20 events or fewer");
    }

    /// <summary>Sorts the questions of each page by kind. No question moves to another page, where it might not fit.</summary>
    public static IEnumerable<Question> InOrder(IEnumerable<Question> questions) =>
        questions.Chunk(ShortQuestions).SelectMany(page => page.OrderBy(question => question.Kind));

    // Runs each search in turn, and returns the first failed run of each.
    private List<Run> Survey(IReadOnlyList<Scenario> scenarios)
    {
        List<Run> failed = [];
        for (int trial = 0; trial < scenarios.Count || (trial < RunsMax && _runs.Sum(run => run.Trace.Count) < SurveyEventsMax); trial++)
        {
            var scenario = scenarios[trial % scenarios.Count];
            // A wrong answer is worth more runs, but an exception or an endless loop would only come again.
            if (failed.Exists(run => run.Scenario == scenario && !run.BreaksRule)) continue;
            var run = _runner.Draw(_runner.Code.Job, scenario, (ulong)_random.NextInt64(), keepTrace: true);
            if (run.HasWholeTrace) _runs.Add(run);
            if (run.Result.Verdict == Verdict.Failed && !failed.Exists(known => known.Scenario == scenario)) failed.Add(run);
        }

        return failed;
    }

    // The question about a fault states its change, which would answer the question about a change. So each gets a different bug.
    private List<Question> AskAboutBugs(IReadOnlyList<Scenario> chosen, IReadOnlyList<Scenario> passed, List<Run> failed)
    {
        var search = new BugSearch(_runner, passed, _random);
        var filter = new BugFilter(_runner, chosen, _random);
        var (changes, faults) = (new ChangeQuestions(_runner, search, _random), new FaultQuestions(_runner, _runs, _random));
        // A bug of the student's own is preferred for the question about a fault.
        var fault = failed.Where(run => run.BreaksRule)
            .Select(run => faults.Make(Shrunk(new Bug(null, _runner.Code.Job, run)), LongHeightMax))
            .FirstOrDefault(question => question is not null);
        Question? change = null;
        // The search is lazy, so IsFree sees the questions that were made so far.
        foreach (var found in search.Try(IsFree).Take(ChangesToTry()).OfType<Bug>())
        {
            bool lacksOnlyFault = change is not null;
            if (lacksOnlyFault && !faults.MayNeedFault(found)) continue;
            if (filter.FailsAtOnce(found) || !filter.PassesEarlierParts(found)) continue;
            var bug = Shrunk(found);
            var faultOfBug = fault is null ? faults.Make(bug, LongHeightMax) : null;
            if (faultOfBug is not null) fault = faultOfBug;
            else change ??= changes.Make(bug, fault?.Change, LongHeightMax);
            if (fault is not null && change is not null) break;
        }

        return [.. new[] { change, fault }.OfType<Question>()];

        // Whether no question has a bug in the same member, or offers this change as an option.
        bool IsFree(CodeChange other) =>
            other.Member != fault?.Change?.Member && other.Member != change?.Change?.Member && change?.Options.Contains($"{other}") != true;
    }

    private int ChangesToTry()
    {
        var suite = _runner.Code.Suite.Suite;
        var gradeTime = (suite.Lab.TrialCost ?? TimeSpan.Zero) * suite.Scenarios.Sum(scenario => scenario.Trials);
        return Math.Clamp((int)gradeTime.TotalSeconds / GradeSecondsForChange, ChangesMin, ChangesMax);
    }

    private Bug Shrunk(Bug bug) => bug with { Failing = _runner.Shrink(bug.Job, bug.Failing) };

    // These questions fill the first page, and replace missing questions about bugs. The kinds take turns.
    private List<Question> AskAboutRuns(List<Question> aboutBugs)
    {
        var nodes = new NodeQuestions(_runner, _runs, _random) { SkipsLookUps = true };
        var reads = new ReadQuestions(_runner, _runs, _random);
        var kinds = new Queue<QuestionKind>([QuestionKind.Read, QuestionKind.Restart, QuestionKind.Reply]);
        List<Question> questions = [];
        while (questions.Count + aboutBugs.Count < ShortQuestions + LongQuestions && kinds.TryDequeue(out var kind))
        {
            int height = HeightAfter(questions);
            if ((kind == QuestionKind.Read ? reads.Make(height) : nodes.Make(kind, height)) is not { } question) continue;
            questions.Add(question);
            if (questions.Count(other => other.Kind == kind) < SameKindMax) kinds.Enqueue(kind);
        }

        return questions;
    }

    // A question may take two lines more than its even share of the room on the first page. The last one there gets what is left,
    // but none gets more than ShortHeightMax.
    private static int HeightAfter(List<Question> earlier)
    {
        int placesLeft = ShortQuestions - earlier.Count;
        if (placesLeft <= 0) return ShortHeightMax;
        int room = PageHeight - HeadingHeight - earlier.Sum(question => question.Height);
        return Math.Min(ShortHeightMax, placesLeft == 1 ? room : (room / placesLeft) + 2);
    }
}
