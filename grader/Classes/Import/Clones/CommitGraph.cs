using System.Security.Cryptography;
using System.Text;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads the commits of a clone, each with a fingerprint of its graded files.</summary>
internal static class CommitGraph
{
    private const int BranchesMax = 200;
    private const int CommitsMax = 2000;

    /// <summary>Lists the checked-out commit with its history, and then the commits of other branches. Later commits come first.</summary>
    /// <param name="paths">The graded files.</param>
    /// <exception cref="IOException">Git can't read the history.</exception>
    public static List<GitCommit> Read(CloneGit git, string head, IEnumerable<Branch> branches, GradedPaths paths)
    {
        List<GitCommit> logged = [.. git.Log(CommitsMax, [head]), .. Unmerged(git, head, branches)];
        var files = FilesByTree(git, head, logged, paths);
        var readable = logged.FindAll(commit => files.ContainsKey(commit.Tree));
        if (readable.FirstOrDefault()?.Id != head) throw new IOException("the checked-out commit can't be read");

        var ids = readable.Select(commit => commit.Id).ToHashSet();
        List<GitCommit> commits = [];
        foreach (var commit in readable)
        {
            List<string> parents = [.. commit.Parents.Where(ids.Contains)];
            bool isCut = parents.Count < commit.Parents.Count || (parents.Count == 0 && git.IsShallow);
            if (isCut && commit.IsInHeadHistory) parents.Add(GitCommit.Missing.Id);
            commits.Add(WithSources(commit, files[commit.Tree], paths) with { Parents = parents });
        }

        if (commits.Exists(commit => commit.IsCut)) commits.Add(GitCommit.Missing);
        return commits;
    }

    private static IEnumerable<GitCommit> Unmerged(CloneGit git, string head, IEnumerable<Branch> branches)
    {
        var names = branches.Where(branch => branch.Tip != head).DistinctBy(branch => branch.Tip).Take(BranchesMax)
            .ToDictionary(branch => branch.Tip, branch => PlainText.Line(branch.Name, most: 100));
        if (names.Count == 0) return [];

        return git.Log(CommitsMax, ["--ignore-missing", .. names.Keys, $"^{head}"])
            .Select(commit => commit with { Branch = names.GetValueOrDefault(commit.Tip, commit.Tip) });
    }

    // Comparing each tree with the empty one lists the files of all commits in one process. Git skips a tree that the clone lacks.
    private static Dictionary<string, List<string>> FilesByTree(CloneGit git, string head, List<GitCommit> commits, GradedPaths paths)
    {
        string empty = GitObject.IdOf("tree", [], like: head);
        string pairs = string.Concat(commits.Select(commit => $"{empty} {commit.Tree}\n").Distinct());
        Dictionary<string, List<string>> trees = [];
        List<string> files = [];
        foreach (string[] line in git.Run(["-c", "core.quotePath=false", "diff-tree", "--stdin", "-r", "--", .. paths.Pathspecs()], pairs))
        {
            // Git prints 'EMPTY TREE' for each pair, and then ':000000 MODE ZEROS BLOB A PATH' for each file.
            if (line is [_, var tree])
            {
                files = [];
                trees[tree] = files;
            }
            else if (line is [_, _, _, var blob, _, .. var path])
            {
                files.Add($"{blob} {string.Join(' ', path)}");
            }
        }

        return trees;
    }

    private static GitCommit WithSources(GitCommit commit, List<string> files, GradedPaths paths)
    {
        var ofLab = files.FindAll(file => file.Contains(paths.Folders[0], StringComparison.OrdinalIgnoreCase));
        // The lab may have been in another folder then, so no other commit is known to have the same sources.
        if (ofLab.Count == 0) return commit with { Fingerprint = commit.Id };

        return commit with { Fingerprint = FingerprintOf(files), LabFingerprint = FingerprintOf(ofLab) };
    }

    private static string FingerprintOf(List<string> files) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', files))));
}

/// <summary>A branch of a clone.</summary>
/// <param name="Tip">Its latest commit.</param>
/// <param name="Reference">Its full name, such as <c>refs/heads/main</c>.</param>
internal sealed record Branch(string Tip, string Reference)
{
    /// <summary>Its name as people write it, such as <c>main</c> or <c>origin/main</c>.</summary>
    public string Name => Reference.Split('/', 3)[^1];
}
