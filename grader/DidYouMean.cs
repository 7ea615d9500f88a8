using Labs.Testing;

namespace Labs.Grader;

/// <summary>Suggests a valid name in place of a misspelled one.</summary>
internal static class DidYouMean
{
    /// <summary>Returns the end of an error message about an unknown name: the most similar valid name, or a list of the valid names if
    /// none is similar.</summary>
    /// <param name="all">The text to return instead of a list that would be too long. It should say where to find the names.</param>
    public static string Hint(string wrong, IEnumerable<string> valid, string all = "'labs list LAB' shows them all")
    {
        string[] names = [.. valid];
        if (names.Length == 0) return "none exists";
        if (Spelling.FindNearest(wrong, names) is { } nearest) return $"did you mean '{nearest}'?";
        return names.Length > 12 ? all : $"choose from {string.Join(", ", names)}";
    }
}
