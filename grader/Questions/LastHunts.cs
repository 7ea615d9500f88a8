using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The seeds and lines of a student's last hunts in a lab, in the file <c>.labs/LAB/hunts.txt</c>.</summary>
/// <remarks>A line of the file has a seed, the fingerprint of the changed line, and those that this hunt avoided. A file that can't be read
/// or written counts as empty.</remarks>
internal sealed class LastHunts(LabCatalog catalog, string lab)
{
    private const int AvoidedMax = 10;
    private const int KeptMax = 100;

    // It stands for a fingerprint, and makes the next hunts forget all lines before it.
    private const string Exhausted = "-";

    private readonly string _path = Path.Combine(catalog.Root, ".labs", lab, "hunts.txt");

    /// <summary>Returns the <see cref="CodeChange.Fingerprint"/> of each line that a hunt must not change.</summary>
    /// <param name="seed">The seed that the student has given, which brings the same hunt back; null for a new hunt.</param>
    public IReadOnlyList<string> Avoided(ulong? seed) => seed is { } given
        ? Read().Find(words => words[0] == Seeds.Format(given) && words[1] != Exhausted)?[2..] ?? []
        : [.. Read().Select(words => words[1]).Reverse().TakeWhile(mark => mark != Exhausted).Distinct().Take(AvoidedMax)];

    /// <summary>Adds a hunt.</summary>
    /// <param name="change">Its bug; null if there was no new one.</param>
    /// <param name="avoided">The fingerprints that it avoided.</param>
    public void Add(ulong seed, CodeChange? change, IReadOnlyList<string> avoided)
    {
        string[] added = [Seeds.Format(seed), change?.Fingerprint ?? Exhausted, .. avoided];
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            File.WriteAllLines(_path, Read().Append(added).TakeLast(KeptMax).Select(words => string.Join(' ', words)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Then the next hunt may have the same bug.
        }
    }

    private List<string[]> Read()
    {
        try
        {
            return [.. File.ReadLines(_path).Select(line => line.Split(' ')).Where(words => words.Length > 1)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
