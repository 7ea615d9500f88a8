using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The parts of a lab that a batch grades.</summary>
/// <param name="All">The letters of all of the lab's parts.</param>
/// <param name="Graded">The letters of the parts that the scores are for.</param>
/// <param name="IsWhole">Whether these are all parts that have points.</param>
internal sealed record GradedParts(IReadOnlyList<string> All, IReadOnlyList<string> Graded, bool IsWhole)
{
    /// <summary>The parts of a lab about which nothing is known.</summary>
    public static readonly GradedParts Unknown = new([], [], IsWhole: true);

    /// <summary>Finds the parts for which some scenarios of a suite give points.</summary>
    public static GradedParts Of(Suite suite, IReadOnlyList<Scenario> scenarios)
    {
        string[] graded = [.. scenarios.Where(one => one.Points > 0).Select(one => one.Part).DefaultIfEmpty(scenarios[0].Part).Distinct()];
        bool isWhole = suite.Scenarios.All(one => one.Points == 0 || graded.Contains(one.Part));
        return new([.. suite.Lab.Parts.Select(part => part.Name)], graded, isWhole);
    }
}
