using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Computes the ids under which Git stores things.</summary>
internal static class GitObject
{
    /// <summary>Returns the id of an object.</summary>
    /// <param name="kind">The word "blob" or "tree".</param>
    /// <param name="like">Any id of the same repository, which shows the hash function.</param>
    public static string IdOf(string kind, byte[] content, string like)
    {
        var hash = like.Length == 64 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA1;
        byte[] header = Encoding.ASCII.GetBytes($"{kind} {content.Length}\0");
        return Convert.ToHexStringLower(CryptographicOperations.HashData(hash, [.. header, .. content]));
    }

    /// <summary>Lists the ids that a file may have. Git may change the line ends when it stores a file.</summary>
    public static string[] IdsOf(SourceFile file, string like)
    {
        byte[] withLineFeeds = [.. file.Content.Where((one, i) => one != '\r' || file.Content.ElementAtOrDefault(i + 1) != '\n')];
        return [IdOf("blob", file.Content, like), IdOf("blob", withLineFeeds, like)];
    }
}
