using System.Globalization;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Reads the C# files of a commit, many in one process.</summary>
/// <param name="paths">The files that will probably be opened. The others are read only if one of them is opened.</param>
/// <param name="skeleton">The lab's skeleton. A partial clone may lack these files, but their ids show what they contain.</param>
internal sealed class CommitFiles(CloneGit git, GradedPaths paths, IReadOnlyList<SourceFile> skeleton)
{
    private const int BytesMax = 64 * 1024 * 1024;
    private const string LinkMode = "120000";

    /// <summary>Lists the files of a commit.</summary>
    /// <exception cref="IOException">Git can't read the commit.</exception>
    public IEnumerable<SourceEntry> In(GitCommit commit)
    {
        foreach (var blobs in BlobsIn(commit).GroupBy(IsGraded))
        {
            var contents = new Lazy<Dictionary<string, byte[]>>(() => Read(blobs));
            // An entry without a length would never be opened.
            foreach (var blob in blobs)
                yield return new SourceEntry(blob.Path, blob.Length ?? 1, blob.IsLink, () => Open(blob, contents.Value));
        }
    }

    private bool IsGraded(Blob blob) => paths.Folders.Any(folder => blob.Path.StartsWith(folder, StringComparison.OrdinalIgnoreCase));

    private IEnumerable<Blob> BlobsIn(GitCommit commit)
    {
        foreach (string line in Encoding.UTF8.GetString(git.OutputOf(["ls-tree", "-r", "-l", "-z", commit.Id])).Split('\0'))
        {
            if (line.Split('\t', 2) is not [var facts, var path] || !path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)) continue;
            if (facts.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var mode, "blob", var id, var size]) continue;
            bool isPresent = long.TryParse(size, CultureInfo.InvariantCulture, out long length);
            yield return new Blob(path, id, isPresent ? length : null, IsLink: mode == LinkMode);
        }
    }

    private Dictionary<string, byte[]> Read(IEnumerable<Blob> blobs)
    {
        var wanted = blobs.Where(blob => blob.Length <= SubmissionSources.FileBytesMax).DistinctBy(blob => blob.Id).ToList();
        if (wanted.Sum(blob => blob.Length) > BytesMax) throw new IOException($"its C# files have more than {BytesMax:N0} bytes");

        // Git prints a header, the content and a line feed for each blob.
        ReadOnlySpan<byte> rest = git.OutputOf(["cat-file", "--batch"], string.Concat(wanted.Select(blob => $"{blob.Id}\n")));
        Dictionary<string, byte[]> contents = [];
        foreach (var blob in wanted)
        {
            byte[] header = Encoding.ASCII.GetBytes($"{blob.Id} blob {blob.Length}\n");
            int end = header.Length + (int)blob.Length.GetValueOrDefault();
            if (!rest.StartsWith(header) || rest.Length <= end) throw new IOException($"Git can't read {blob.Path}");
            contents[blob.Id] = rest[header.Length..end].ToArray();
            rest = rest[(end + 1)..];
        }

        return contents;
    }

    private MemoryStream Open(Blob blob, Dictionary<string, byte[]> contents)
    {
        byte[]? content = contents.GetValueOrDefault(blob.Id);
        content ??= skeleton.FirstOrDefault(file => GitObject.IdsOf(file, like: blob.Id).Contains(blob.Id))?.Content;
        return new MemoryStream(content ?? throw new IOException($"the clone lacks {blob.Path}"));
    }

    // The length is null if the clone lacks the content.
    private sealed record Blob(string Path, string Id, long? Length, bool IsLink);
}
