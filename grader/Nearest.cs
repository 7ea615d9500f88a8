using Labs.Testing;

namespace Labs.Grader;

/// <summary>Suggests a valid name in place of a misspelled one.</summary>
internal static class Nearest
{
    /// <summary>Ends an error message with the most similar valid name, or with all of them if none is similar.</summary>
    /// <param name="wrong">The wrong name.</param>
    /// <param name="valid">The valid names.</param>
    /// <param name="all">A hint at where to find the valid names, if there are too many to list.</param>
    public static string Hint(string wrong, IEnumerable<string> valid, string all = "'labs list LAB' shows them all")
    {
        string[] names = [.. valid];
        if (names.Length == 0) return "none exists";
        if (Spelling.Nearest(wrong, names) is { } nearest) return $"did you mean '{nearest}'?";
        return names.Length > 12 ? all : $"choose from {string.Join(", ", names)}";
    }
}
