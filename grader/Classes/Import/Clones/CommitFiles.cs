using System.Globalization;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Reads the C# files of a commit straight from a student's Git clone, so that the commit can be graded without checking it
/// out.</summary>
/// <remarks>Contents are loaded lazily, in two groups: the files in the graded folders, and all others. Opening any file loads its whole
/// group with a single Git process, so the other files usually cost nothing.</remarks>
/// <param name="skeleton">The lab's starter code. A partial clone (<c>git clone --filter</c>) may lack a file's content. But if the file's
/// blob id is that of a skeleton file, the content is known anyway.</param>
internal sealed class CommitFiles(CloneGit git, GradedPaths paths, IReadOnlyList<SourceFile> skeleton)
{
    // A group is held in memory as a whole, and the student controls its size.
    private const int GroupBytesMax = 64 * 1024 * 1024;

    // Git's file mode for a symbolic link.
    private const string LinkMode = "120000";

    /// <summary>Lists the C# files of a commit, without loading their contents yet.</summary>
    /// <exception cref="IOException">Git can't read the commit.</exception>
    public IEnumerable<SourceEntry> ListFiles(GitCommit commit)
    {
        foreach (var blobs in BlobsIn(commit).GroupBy(IsGraded))
        {
            var contents = new Lazy<Dictionary<string, byte[]>>(() => Read(blobs));
            // If the clone lacks a blob, its length is unknown. Claim 1 byte, because an entry with the length 0 would never be opened.
            foreach (var blob in blobs)
                yield return new SourceEntry(blob.Path, blob.Length ?? 1, blob.IsLink, Open: () => Open(blob, contents.Value));
        }
    }

    private bool IsGraded(Blob blob) => paths.Folders.Any(folder => blob.Path.StartsWith(folder, StringComparison.OrdinalIgnoreCase));

    private IEnumerable<Blob> BlobsIn(GitCommit commit)
    {
        // Each entry is 'MODE TYPE ID SIZE', a tab, and the path. SIZE is not a number if the clone lacks the blob.
        foreach (string line in Encoding.UTF8.GetString(git.OutputOf(["ls-tree", "-r", "-l", "-z", commit.Id])).Split('\0'))
        {
            if (line.Split('\t', 2) is not [var metadata, var path] || !path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)) continue;
            if (metadata.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var mode, "blob", var id, var size]) continue;
            bool isPresent = long.TryParse(size, CultureInfo.InvariantCulture, out long length);
            yield return new Blob(path, id, isPresent ? length : null, IsLink: mode == LinkMode);
        }
    }

    // Returns the contents by blob id. It leaves out blobs above the size limit for a submission's file, and missing blobs, whose null
    // length fails the comparison.
    private Dictionary<string, byte[]> Read(IEnumerable<Blob> blobs)
    {
        var wanted = blobs.Where(blob => blob.Length <= SubmissionSources.FileBytesMax).DistinctBy(blob => blob.Id).ToList();
        if (wanted.Sum(blob => blob.Length) > GroupBytesMax)
            throw new IOException($"its C# files have more than {GroupBytesMax:N0} bytes");

        // For each id on its input, Git prints the line 'ID blob LENGTH', the content, and a line feed.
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
        // IdsOf computes the blob ids that a file may have, with and without CRLF. 'like' only selects the hash algorithm.
        content ??= skeleton.FirstOrDefault(file => GitObject.IdsOf(file, like: blob.Id).Contains(blob.Id))?.Content;
        return new MemoryStream(content ?? throw new IOException($"the clone lacks {blob.Path}"));
    }

    // The length is null if the clone lacks the content.
    private sealed record Blob(string Path, string Id, long? Length, bool IsLink);
}
