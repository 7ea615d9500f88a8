using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Failures of several students that probably have the same bug.</summary>
/// <param name="Kind">The failures' kind.</param>
/// <param name="Reason">The reason of the first failure.</param>
/// <param name="Scenarios">The names of the scenarios that failed.</param>
/// <param name="Students">The submissions, each with the index of the first scenario that fails in this way.</param>
internal sealed record FailureGroup(
    string Kind, string Reason, IReadOnlyList<string> Scenarios, IReadOnlyList<(string Name, int Test)> Students)
{
    /// <summary>Groups the failures of a class, and sorts the groups by their number of students.</summary>
    public static IReadOnlyList<FailureGroup> Among(IReadOnlyList<LabResult> results) =>
    [
        .. results
            .SelectMany(result => result.Tests.Index(), (result, test) => (result.Submission, test.Index, Test: test.Item))
            .Where(one => !one.Test.IsLeftOut)
            .SelectMany(one => one.Test.Failures, (one, failure) => (one.Submission, one.Index, one.Test.Name, Failure: failure))
            .GroupBy(found => FailureCause.MarkOf(found.Failure))
            .Select(alike => new FailureGroup(
                alike.Key.Kind,
                alike.First().Failure.Reason,
                [.. alike.Select(found => found.Name).Distinct()],
                [.. alike.Select(found => (found.Submission, found.Index)).DistinctBy(found => found.Submission)]))
            .Where(alike => alike.Students.Count > 1)
            .OrderByDescending(alike => alike.Students.Count)
            .ThenByDescending(alike => alike.Scenarios.Count)
            .ThenBy(alike => alike.Kind, StringComparer.Ordinal)
            .ThenBy(alike => alike.Reason, StringComparer.Ordinal),
    ];
}
