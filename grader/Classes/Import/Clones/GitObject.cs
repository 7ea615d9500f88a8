using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Computes Git object ids without running Git, for example to check whether a file's content has been committed.</summary>
internal static class GitObject
{
    /// <summary>Returns the id that Git would give an object with this content.</summary>
    /// <param name="kind">The word "blob" or "tree".</param>
    /// <param name="like">Any id of the same repository. Its length shows whether the repository uses SHA-1 or SHA-256.</param>
    public static string IdOf(string kind, byte[] content, string like)
    {
        var hash = like.Length == 64 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA1;
        byte[] header = Encoding.ASCII.GetBytes($"{kind} {content.Length}\0");
        return Convert.ToHexStringLower(CryptographicOperations.HashData(hash, [.. header, .. content]));
    }

    /// <summary>Returns the two blob ids that a file may have: as it is, and with CRLF converted to LF, which Git may do when it stores the
    /// file.</summary>
    public static string[] IdsOf(SourceFile file, string like)
    {
        byte[] withLineFeeds = [.. file.Content.Where((value, i) => value != '\r' || file.Content.ElementAtOrDefault(i + 1) != '\n')];
        return [IdOf("blob", file.Content, like), IdOf("blob", withLineFeeds, like)];
    }
}
