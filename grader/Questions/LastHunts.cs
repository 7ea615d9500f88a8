using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Remembers a student's recent bug hunts in a lab, so that a new <see cref="Hunt"/> doesn't change the same source line
/// again.</summary>
/// <remarks>
/// <para>The file <c>.labs/LAB/hunts.txt</c> has one record per hunt, oldest first: <c>SEED CHANGED AVOIDED...</c>. Source lines are stored
/// only as fingerprints (hashes), so the file gives no answer away. The avoided lines are stored because they affect which bug a seed leads
/// to: repeating a hunt needs both its seed and the same list.</para>
/// <para>The history is only a convenience. An unreadable file counts as empty, and a failure to write it is ignored.</para>
/// </remarks>
internal sealed class LastHunts(LabCatalog catalog, string lab)
{
    private const int AvoidedLinesMax = 10;
    private const int RecordsMax = 100;

    // Stored as CHANGED when a hunt found no new bug. New hunts ignore all records before it, so their lines can be used again.
    private const string Exhausted = "-";

    private readonly string _path = Path.Combine(catalog.Root, ".labs", lab, "hunts.txt");

    /// <summary>Returns the <see cref="CodeChange.Fingerprint"/> of each line that a hunt must not change.</summary>
    /// <param name="seed">Null for a new hunt, which avoids the most recently changed lines. Otherwise the seed of a hunt to repeat, which
    /// avoids the same lines as the first time, or none if the seed is unknown.</param>
    public IReadOnlyList<string> Avoided(ulong? seed) => seed is { } given
        ? Read().Find(fields => fields[0] == Seeds.Format(given) && fields[1] != Exhausted)?[2..] ?? []
        : [.. Read().Select(fields => fields[1]).Reverse().TakeWhile(fingerprint => fingerprint != Exhausted)
            .Distinct().Take(AvoidedLinesMax)];

    /// <summary>Appends a hunt to the file, dropping the oldest records if there are too many.</summary>
    /// <param name="change">The planted bug; null if the hunt found no new one.</param>
    /// <param name="avoided">What <see cref="Avoided"/> returned for this hunt.</param>
    public void Add(ulong seed, CodeChange? change, IReadOnlyList<string> avoided)
    {
        string[] added = [Seeds.Format(seed), change?.Fingerprint ?? Exhausted, .. avoided];
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            File.WriteAllLines(_path, Read().Append(added).TakeLast(RecordsMax).Select(fields => string.Join(' ', fields)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // At worst, the next hunt plants the same bug again.
        }
    }

    private List<string[]> Read()
    {
        try
        {
            return [.. File.ReadLines(_path).Select(line => line.Split(' ')).Where(fields => fields.Length > 1)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
