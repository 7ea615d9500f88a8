namespace Labs.Reporting;

/// <summary>Supplies the wording of failures and advice to the writers of report files, so that the files say the same as the
/// terminal.</summary>
/// <remarks>The code that describes a failure for the terminal is in a project that this one doesn't reference. So the grader implements
/// this interface with that code. The returned texts can contain a submission's output, and must go through <see cref="PlainText"/> before
/// they are printed.</remarks>
internal interface IReportWording
{
    /// <summary>Describes one failed trial of the scenario whose result is <paramref name="test"/>.</summary>
    FailureWording Of(TestResult test, TrialFailure failure);

    /// <summary>Describes the advice in these scenarios: findings that cost no points.</summary>
    IEnumerable<AdviceWording> AdviceIn(IReadOnlyList<TestResult> tests);
}

/// <summary>The pieces of text that describe a failed trial.</summary>
/// <param name="Reason">The kind of failure and its reason, in one line.</param>
internal sealed record FailureWording(string Reason)
{
    /// <summary>The lines that say what the scenario was doing when it failed; empty if that is unknown.</summary>
    public IReadOnlyList<string> During { get; init; } = [];

    /// <summary>The line that states which of the lab's rules was broken; empty if the failed check names no rule.</summary>
    public IReadOnlyList<string> Rule { get; init; } = [];

    /// <summary>The lines that point to the test's source code and to the relevant documentation, as far as those are known.</summary>
    public IReadOnlyList<string> ToRead { get; init; } = [];

    /// <summary>A suggestion to rerun the scenario without the student's solutions of earlier labs, in case the bug is in those; null if
    /// there is no such suggestion.</summary>
    /// <remarks>The rerun uses <i>models</i>, the tests' own stand-ins for those solutions. <c>Purpose</c> is the phrase that introduces
    /// the command.</remarks>
    public (string Purpose, string Command)? Model { get; init; }
}

/// <summary>The text of a finding that costs no points, with the scenario and seed that reproduce it.</summary>
/// <param name="Lines">The finding, the lab's rule that it concerns, and where to read about that rule.</param>
internal sealed record AdviceWording(IReadOnlyList<string> Lines, string Scenario, ulong Seed);
