using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Decides which lower labs are replaced by a model of the suite (<c>--with-model</c>).</summary>
internal static class ModelChoice
{
    /// <summary>Lists the labs that models replace, in the order of <c>lab.json</c>.</summary>
    /// <param name="lab">The graded lab.</param>
    /// <param name="given">The labs that the user has named; null for the course's default.</param>
    /// <param name="withReference">The labs that their reference solutions replace, which overrides the default.</param>
    /// <exception cref="InputException">The lab has no such model, or a lab is replaced twice.</exception>
    public static IReadOnlyList<string> Of(Lab lab, IReadOnlyList<string>? given, IReadOnlyList<string> withReference)
    {
        foreach (string name in given?.Except(lab.Models) ?? [])
        {
            throw new InputException(lab.Models.Count == 0
                ? $"{lab.Name} has no model of another lab; remove --with-model {name}"
                : $"{lab.Name} has no model of '{name}'; {Nearest.Hint(name, lab.Models)}");
        }

        return given?.Intersect(withReference).FirstOrDefault() is { } twice
            ? throw new InputException($"--with-model and --with-reference both replace {twice}; remove one of them")
            : [.. lab.Models.Intersect(given ?? lab.WithModel.Except(withReference))];
    }
}
