using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Says which of a lab's parts (A, B, ...) are being graded, because a course may grade them separately, each with its own
/// deadline and column of scores.</summary>
/// <param name="All">The letters of all of the lab's parts.</param>
/// <param name="Graded">The letters of the parts that the scores are for.</param>
/// <param name="IsWhole">Whether the graded parts include every part that has points.</param>
internal sealed record GradedParts(IReadOnlyList<string> All, IReadOnlyList<string> Graded, bool IsWhole)
{
    /// <summary>The default if the lab's parts are not known. It counts as grading the whole lab.</summary>
    public static readonly GradedParts Unknown = new([], [], IsWhole: true);

    /// <summary>Finds the parts for which the selected <paramref name="scenarios"/> give points.</summary>
    /// <remarks>The list must not be empty. If no scenario in it has points, the first scenario's part counts as graded.</remarks>
    public static GradedParts Of(Suite suite, IReadOnlyList<Scenario> scenarios)
    {
        string[] graded = [.. scenarios.Where(one => one.Points > 0).Select(one => one.Part).DefaultIfEmpty(scenarios[0].Part).Distinct()];
        bool isWhole = suite.Scenarios.All(one => one.Points == 0 || graded.Contains(one.Part));
        return new([.. suite.Lab.Parts.Select(part => part.Name)], graded, isWhole);
    }
}
