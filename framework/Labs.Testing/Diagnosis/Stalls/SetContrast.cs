using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Describes several large sets briefly, but so that a reader can see how they differ.</summary>
/// <remarks>The constructor picks a few example elements, such that any two unequal sets disagree on at least one of them. Each set is then
/// described by its size, and by which of the examples it contains.</remarks>
internal sealed class SetContrast
{
    private const int ListedMax = 2;

    // A long element is shortened to this many characters from its start and its end.
    private const int HeadLength = 12;
    private const int TailLength = 6;

    private readonly SortedSet<string> _examples = new(StringComparer.Ordinal);

    public SetContrast(IEnumerable<IEnumerable<string>> collections)
    {
        List<HashSet<string>> sets = [.. collections.Select(elements => elements.ToHashSet())];
        foreach (var (one, other) in sets.SelectMany(_ => sets, (one, other) => (one, other)))
        {
            // If the examples so far don't tell this pair apart, add an element from each side of their difference.
            if (_examples.All(example => one.Contains(example) == other.Contains(example)))
                _examples.UnionWith([.. FirstOnlyIn(one, other), .. FirstOnlyIn(other, one)]);
        }
    }

    /// <summary>Describes one of the sets, such as <c>of 4 elements, with "a", without "b"</c>, or <c>{"a"}</c> for a small set.</summary>
    public string Describe(IReadOnlyList<string> elements)
    {
        if (elements.Count <= ListedMax)
            return $"{{{string.Join(", ", elements.Order(StringComparer.Ordinal).Select(Quoted))}}}";
        string size = FormattableString.Invariant($"of {elements.Count:N0} elements");
        return $"{size}{Clause("with", _examples.Intersect(elements))}{Clause("without", _examples.Except(elements))}";
    }

    private static IEnumerable<string> FirstOnlyIn(HashSet<string> one, HashSet<string> other) =>
        one.Except(other).Order(StringComparer.Ordinal).Take(1);

    private static string Clause(string word, IEnumerable<string> examples) =>
        examples.Select(Quoted).ToList() is [_, ..] texts ? $", {word} {TraceText.List(texts)}" : "";

    private static string Quoted(string element)
    {
        bool isLong = element.Length > HeadLength + "...".Length + TailLength;
        // Excerpt adds the quotes. Its second argument is the position to keep in view if the text is still too long.
        return TraceText.Excerpt(isLong ? Shortening.InMiddle(element, HeadLength, TailLength) : element, 0);
    }
}
