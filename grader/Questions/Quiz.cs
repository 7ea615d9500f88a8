using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Generates a two-page quiz from one student's own code, to test whether the student understands that code.</summary>
/// <remarks>
/// <para>The questions come from simulated runs, so the simulator also knows their answers. A full sheet looks like this:</para>
/// <code>
/// page 1  three questions about runs  "Server 0 has received these messages. What does it reply?"
/// page 2  the change question         "One line of your code was changed, and this run failed. Which of four changes was it?"
///         the fault question          "With &lt;= instead of &lt; here, this run fails. Without which crash or pause does it pass?"
/// </code>
/// <para>A <i>change</i> is an edit of one line, which plants a bug in a copy of the code. A <i>fault</i> is something that the test
/// does to the running system. The copies are as untrusted as the submission, so they are compiled and run in the sandbox, too.</para>
/// <para>There are three stages. <see cref="Survey"/> runs the unchanged code, and keeps the runs as raw material.
/// <see cref="AskAboutBugs"/> makes page 2. <see cref="AskAboutRuns"/> comes last, because it also fills any place left empty on page 2.
/// The classes in the folder <c>Kinds</c> write the questions, and return null if they find no fair one that fits the given height.</para>
/// <para>The same code and seed must give the same questions on any machine. So work is limited by counts, not by time; only
/// <see cref="QuizTrialRunner"/> has time limits, to stop code that hangs. All stages share one random generator. Reordering its uses keeps
/// quizzes repeatable, but gives each seed other questions. Check changes with <c>QuizTests</c> and <c>QuestionTests</c>.</para>
/// </remarks>
internal sealed class Quiz
{
    // All heights are in printed lines, and must match the layout in sheet.liquid, the template of the printed sheet.
    private const int PageHeight = 70;
    private const int HeadingHeight = 6;

    // The first page has three short questions about runs, and the second has two long ones about bugs.
    private const int ShortQuestions = 3;
    private const int LongQuestions = 2;
    private const int ShortHeightMax = 28;
    private const int LongHeightMax = PageHeight / LongQuestions;

    // The survey stops after this many trials, or when the runs that it has kept add up to this many events.
    private const int SurveyTrialsMax = 48;
    private const int SurveyEventsMax = 40_000;

    private const int QuestionsPerKindMax = 3;

    // A change costs about a second to compile and try. A quiz should cost less than grading the submission, so the number of changes to
    // try grows with the lab's estimated grading time, within these bounds.
    private const int GradeSecondsPerChange = 3;
    private const int ChangesMin = 12;
    private const int ChangesMax = 20;

    private readonly QuizTrialRunner _runner;
    private readonly DeterministicRandom _random;

    // The survey's runs, without those that were so long that the trace has lost its beginning.
    private readonly List<QuizRun> _runs = [];

    private Quiz(QuizTrialRunner runner, ulong seed) => (_runner, _random) = (runner, new DeterministicRandom(seed));

    /// <summary>Makes the questions, in their order on the sheet. There may be too few to fill both pages.</summary>
    /// <param name="runner">Runs trials in the sandbox. Its <c>Code.Job</c> is the student's unchanged code, compiled.</param>
    /// <param name="scenarios">The searches (randomized scenarios) from which the runs come.</param>
    /// <exception cref="InputException">No question can be made; the message says why.</exception>
    public static IReadOnlyList<Question> Make(QuizTrialRunner runner, IReadOnlyList<Scenario> scenarios, ulong seed)
    {
        var quiz = new Quiz(runner, seed);
        var failed = quiz.Survey(scenarios);
        // Each stage gets fresh time limits, so that code which hangs in one stage doesn't starve the next.
        runner.ResetLimits();
        var aboutBugs = quiz.AskAboutBugs(scenarios, [.. scenarios.Except(failed.Select(run => run.Scenario))], failed);
        runner.ResetLimits();
        List<Question> questions = [.. InOrder(quiz.AskAboutRuns(aboutBugs)), .. aboutBugs];
        if (questions.Count > 0) return questions;
        // The "20 events" repeat NodeHistory.EventsMax, the most that a question's table may show.
        throw new InputException(failed.Count == scenarios.Count && failed[0].Result.Run.Failure is { } failure
            ? $"the code fails before there is anything to ask: {RunDescriber.FailureText(failure)}"
            : "no run of this code has a moment that a question can show in 20 events or fewer");
    }

    /// <summary>Sorts the questions of each page by kind. No question moves to another page, where it might not fit.</summary>
    /// <remarks>It is public only so that it can be tested.</remarks>
    public static IEnumerable<Question> InOrder(IEnumerable<Question> questions) =>
        questions.Chunk(ShortQuestions).SelectMany(page => page.OrderBy(question => question.Kind));

    // Runs the unchanged code through the scenarios round-robin, each at least once, and fills _runs. Returns the first failed run of each
    // scenario that failed.
    private List<QuizRun> Survey(IReadOnlyList<Scenario> scenarios)
    {
        List<QuizRun> failed = [];
        for (int trial = 0;
            trial < scenarios.Count || (trial < SurveyTrialsMax && _runs.Sum(run => run.Trace.Count) < SurveyEventsMax);
            trial++)
        {
            var scenario = scenarios[trial % scenarios.Count];
            // Skip a scenario that has failed with an exception or an endless loop, which would only recur. A scenario that broke a safety
            // or liveness rule of the lab (BreaksRule) is worth more runs.
            if (failed.Exists(run => run.Scenario == scenario && !run.BreaksRule)) continue;
            var run = _runner.RunNewTrial(_runner.Code.Job, scenario, (ulong)_random.NextInt64(), keepTrace: true);
            if (run.HasWholeTrace) _runs.Add(run);
            if (run.Result.Verdict == Verdict.Failed && !failed.Exists(known => known.Scenario == scenario)) failed.Add(run);
        }

        return failed;
    }

    // Makes at most one change question and one fault question. Finding a bug is expensive, so both draw on one stream of bugs. Each bug
    // serves at most one question, because the fault question states its change, which would give away the change question's answer.
    // For example:
    // 1. Bug 1 is too obvious, and is skipped.
    // 2. Bug 2 is offered to the fault question first, but needs no fault. So it becomes the change question.
    // 3. Bug 3 needs no fault either, and is skipped before it is shrunk.
    // 4. Bug 4 needs a crash. It becomes the fault question, and the search ends.
    // Bugs are planted only for the scenarios that passed the survey, where a failure can be blamed on the change.
    private List<Question> AskAboutBugs(IReadOnlyList<Scenario> scenarios, IReadOnlyList<Scenario> passed, List<QuizRun> failed)
    {
        var search = new BugSearch(_runner, passed, _random);
        var filter = new BugFilter(_runner, scenarios, _random);
        var (changeMaker, faultMaker) = (new ChangeQuestions(_runner, search, _random), new FaultQuestions(_runner, _runs, _random));
        // For the fault question, prefer a real bug in the student's code to a planted one.
        var faultQuestion = failed.Where(run => run.BreaksRule)
            .Select(run => faultMaker.Make(Shrunk(new Bug(Change: null, _runner.Code.Job, run)), LongHeightMax))
            .FirstOrDefault(question => question is not null);
        Question? changeQuestion = null;
        // Try plants one change at a time, and yields its bug, or null if no usable failure was found. Keep this sequence lazy: IsUnrelated
        // reads the two questions, which the loop sets. A list made in advance would compile every change, and filter out none.
        foreach (var found in search.Try(IsUnrelated).Take(ChangesToTry()).OfType<Bug>())
        {
            // The loop ends once both questions exist. So if the change question exists, only a bug that needs a fault is still of use.
            bool lacksOnlyFault = changeQuestion is not null;
            if (lacksOnlyFault && !faultMaker.MayNeedFault(found)) continue;
            // Skip a bug that is too obvious: its run fails even with all steps removed, or it fails an earlier part of the lab.
            if (filter.FailsAtOnce(found) || !filter.PassesEarlierParts(found)) continue;
            var bug = Shrunk(found);
            // Offer the bug to the fault question first, and otherwise to the change question. The latter is told the fault question's
            // change, so that it doesn't use that change as a wrong option.
            var newFaultQuestion = faultQuestion is null ? faultMaker.Make(bug, LongHeightMax) : null;
            if (newFaultQuestion is not null) faultQuestion = newFaultQuestion;
            else changeQuestion ??= changeMaker.Make(bug, faultQuestion?.Change, LongHeightMax);
            if (faultQuestion is not null && changeQuestion is not null) break;
        }

        return [.. new[] { changeQuestion, faultQuestion }.OfType<Question>()];

        // Keeps one question from hinting at the other's answer. A change is unrelated if no question has its bug in the same method or
        // property (Member), and the change question doesn't list it as an option.
        bool IsUnrelated(CodeChange other) =>
            other.Member != faultQuestion?.Change?.Member && other.Member != changeQuestion?.Change?.Member
            && changeQuestion?.Options.Contains($"{other}") != true;
    }

    private int ChangesToTry()
    {
        var suite = _runner.Code.Suite.Suite;
        var gradeTime = (suite.Lab.TrialCost ?? TimeSpan.Zero) * suite.Scenarios.Sum(scenario => scenario.Trials);
        return Math.Clamp((int)gradeTime.TotalSeconds / GradeSecondsPerChange, ChangesMin, ChangesMax);
    }

    // Shrinking replays the failing run with fewer and fewer steps and faults, and keeps a smaller run that still fails.
    private Bug Shrunk(Bug bug) => bug with { Failing = _runner.Shrink(bug.Job, bug.Failing) };

    // Makes questions about the unchanged code, to fill the first page and any place that the questions about bugs have left empty. The
    // kinds are tried round-robin, and a kind drops out once it yields no question or reaches its limit.
    private List<Question> AskAboutRuns(List<Question> aboutBugs)
    {
        // NodeQuestions asks what a server replies, or with what state it restarts. SkipsLookUps rejects a reply that can be copied from an
        // earlier row of the question's table. ReadQuestions asks which results a get may return.
        var nodes = new NodeQuestions(_runner, _runs, _random) { SkipsLookUps = true };
        var reads = new ReadQuestions(_runner, _runs, _random);
        var kinds = new Queue<QuestionKind>([QuestionKind.Read, QuestionKind.Restart, QuestionKind.Reply]);
        List<Question> questions = [];
        while (questions.Count + aboutBugs.Count < ShortQuestions + LongQuestions && kinds.TryDequeue(out var kind))
        {
            int height = HeightForNext(questions);
            if ((kind == QuestionKind.Read ? reads.Make(height) : nodes.Make(kind, height)) is not { } question) continue;
            questions.Add(question);
            if (questions.Count(other => other.Kind == kind) < QuestionsPerKindMax) kinds.Enqueue(kind);
        }

        return questions;
    }

    // Shares the first page's remaining lines evenly among its empty places, and gives the last place the rest. The 2 extra lines are a
    // heuristic: they admit a slightly longer question, at the cost of the later ones. With 64 lines and 3 places, the first may take 23.
    // No question gets more than ShortHeightMax, which is also the limit for those that spill onto the second page.
    private static int HeightForNext(List<Question> earlier)
    {
        int placesLeft = ShortQuestions - earlier.Count;
        if (placesLeft <= 0) return ShortHeightMax;
        int room = PageHeight - HeadingHeight - earlier.Sum(question => question.Height);
        return Math.Min(ShortHeightMax, placesLeft == 1 ? room : (room / placesLeft) + 2);
    }
}
