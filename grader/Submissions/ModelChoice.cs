using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Decides which prerequisite labs are replaced by a model when a lab is graded (<c>--with-model</c>).</summary>
/// <remarks>A lab can build on others, as <c>kv-raft</c> builds on <c>raft</c>. A <i>model</i> is a fake of the prerequisite that comes
/// with the graded lab's tests, so that the student doesn't need a working solution of the prerequisite. <see cref="Lab.Models"/> lists the
/// available models, and <see cref="Lab.WithModel"/> lists those that the course uses by default.</remarks>
internal static class ModelChoice
{
    /// <summary>Lists the labs that models replace, in the order of <c>lab.json</c>.</summary>
    /// <param name="lab">The graded lab.</param>
    /// <param name="given">The labs that the user has named with <c>--with-model</c>; null for the course's default. An empty list turns
    /// all models off.</param>
    /// <param name="withReference">The labs that the user has named with <c>--with-reference</c>. A reference solution takes precedence
    /// over a default model, but conflicts with a model in <paramref name="given"/>.</param>
    /// <exception cref="InputException">The lab has no such model, or both options name the same lab.</exception>
    public static IReadOnlyList<string> Choose(Lab lab, IReadOnlyList<string>? given, IReadOnlyList<string> withReference)
    {
        foreach (string name in given?.Except(lab.Models) ?? [])
        {
            throw new InputException(lab.Models.Count == 0
                ? $"{lab.Name} has no model of another lab; remove --with-model {name}"
                : $"{lab.Name} has no model of '{name}'; {DidYouMean.Hint(name, lab.Models)}");
        }

        return given?.Intersect(withReference).FirstOrDefault() is { } twice
            ? throw new InputException($"--with-model and --with-reference both replace {twice}; remove one of them")
            : [.. lab.Models.Intersect(given ?? lab.WithModel.Except(withReference))];
    }
}
