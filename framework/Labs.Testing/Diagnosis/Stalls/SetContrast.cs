using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Describes several sets by the same few elements, which are chosen so that they tell all unequal sets apart.</summary>
internal sealed class SetContrast
{
    private const int ListedMax = 2;
    private const int HeadLength = 12;
    private const int TailLength = 6;

    private readonly SortedSet<string> _examples = new(StringComparer.Ordinal);

    public SetContrast(IEnumerable<IEnumerable<string>> collections)
    {
        List<HashSet<string>> sets = [.. collections.Select(elements => elements.ToHashSet())];
        foreach (var (one, other) in sets.SelectMany(_ => sets, (one, other) => (one, other)))
        {
            if (_examples.All(example => one.Contains(example) == other.Contains(example)))
                _examples.UnionWith([.. FirstOnlyIn(one, other), .. FirstOnlyIn(other, one)]);
        }
    }

    /// <summary>Describes one of the sets, such as <c>of 4 elements, with "a", without "b"</c>. A small one is listed.</summary>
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
        return TraceText.Excerpt(isLong ? Shortening.InMiddle(element, HeadLength, TailLength) : element, 0);
    }
}
