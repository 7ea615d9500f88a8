using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks who gets the blame if a shrunk run can't be repeated.</summary>
public sealed class DivergenceTests
{
    private static readonly FailingRun Found = FailingRun.Of(new Attempt(1, 3, Schedule.Everything), Run(hash: 1));

    [Test]
    public void Equal_runs_need_no_repetition()
    {
        Assert.That(Divergence.IsNondeterministic(Found, Run(hash: 1), _ => throw new InvalidOperationException()), Is.False);
    }

    [Test]
    public void A_submission_is_not_deterministic_if_the_same_input_gives_another_run()
    {
        ulong hash = 2;

        Assert.That(Divergence.IsNondeterministic(Found, Run(hash: 2), _ => Run(hash++)), Is.True);
    }

    [Test]
    public void It_is_our_fault_if_each_of_the_two_runs_can_be_repeated()
    {
        var unread = Run(hash: 2) with { Run = Run(hash: 2).Run with { Search = new SearchNotes { WrongStep = 7 } } };

        Assert.That(
            () => Divergence.IsNondeterministic(Found, unread, attempt => attempt.Schedule.Keys is null ? Found.Result : unread),
            Throws.TypeOf<GraderException>().With.Message.Contains("step 7 of its plan").And.Message.Contains("not in your code"));
    }

    private static TrialResult Run(ulong hash) => new(
        1,
        Verdict.Failed,
        new RunResult(new Failure(FailureKind.Safety, "two leaders", TimeSpan.Zero), null, TimeSpan.Zero, hash, 0, 0, 0, [], []));
}
