using System.Security.Cryptography;
using System.Text;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads the history of a student's Git clone and fingerprints the graded files of each commit, so that the grader can tell when
/// those files changed.</summary>
/// <remarks>A fingerprint is a hash of the files' paths and blob ids, so no file content has to be read. The history may be incomplete,
/// because the clone is shallow or damaged, or has too many commits. Callers still rely on every parent of a returned commit being in the
/// result. So parents that were not read are dropped, and in the history of HEAD the placeholder <see cref="GitCommit.Missing"/> takes
/// their place.</remarks>
internal static class CommitGraph
{
    // Anything beyond these limits is not read. CommitsMax applies once to the history of HEAD, and once to all other branches together.
    private const int BranchesMax = 200;
    private const int CommitsMax = 2000;

    /// <summary>Lists the checked-out commit and its ancestors, then the commits that only other branches have, and last the placeholder,
    /// if it is needed. Within each part, a commit comes before its parents.</summary>
    /// <param name="head">The id of the checked-out commit.</param>
    /// <exception cref="IOException">Git can't read the history.</exception>
    public static List<GitCommit> Read(CloneGit git, string head, IEnumerable<Branch> branches, GradedPaths paths)
    {
        List<GitCommit> logged = [.. git.Log(CommitsMax, [head]), .. UnmergedCommits(git, head, branches)];
        var files = FilesByTree(git, head, logged, paths);
        var readable = logged.FindAll(commit => files.ContainsKey(commit.Tree));
        if (readable.FirstOrDefault()?.Id != head) throw new IOException("the checked-out commit can't be read");

        var ids = readable.Select(commit => commit.Id).ToHashSet();
        List<GitCommit> commits = [];
        foreach (var commit in readable)
        {
            List<string> parents = [.. commit.Parents.Where(ids.Contains)];
            // Git shows the oldest commits of a shallow clone without parents, as if they were root commits.
            bool lacksParent = parents.Count < commit.Parents.Count || (parents.Count == 0 && git.IsShallow);
            if (lacksParent && commit.IsInHeadHistory) parents.Add(GitCommit.Missing.Id);
            commits.Add(WithFingerprints(commit, files[commit.Tree], paths) with { Parents = parents });
        }

        // IsCut means that the placeholder is among the commit's parents.
        if (commits.Exists(commit => commit.IsCut)) commits.Add(GitCommit.Missing);
        return commits;
    }

    private static IEnumerable<GitCommit> UnmergedCommits(CloneGit git, string head, IEnumerable<Branch> branches)
    {
        var names = branches.Where(branch => branch.Tip != head).DistinctBy(branch => branch.Tip).Take(BranchesMax)
            .ToDictionary(branch => branch.Tip, branch => PlainText.Line(branch.Name, most: 100));
        if (names.Count == 0) return [];

        // '^ID' excludes the history of HEAD. A commit's Tip is the id of the branch tip from which Git reached it. Setting Branch is what
        // makes IsInHeadHistory false.
        return git.Log(CommitsMax, ["--ignore-missing", .. names.Keys, $"^{head}"])
            .Select(commit => commit with { Branch = names.GetValueOrDefault(commit.Tip, commit.Tip) });
    }

    // Maps each tree's id to its graded files, as 'BLOB PATH' lines. Diffing against the empty tree lists all files as added, and diff-tree
    // accepts many pairs, so one Git process serves all commits. Git skips a tree that the clone lacks.
    private static Dictionary<string, List<string>> FilesByTree(CloneGit git, string head, List<GitCommit> commits, GradedPaths paths)
    {
        // The empty tree's id depends on the repository's hash algorithm, which IdOf infers from the length of 'like'.
        string emptyTree = GitObject.IdOf("tree", [], like: head);
        string pairs = string.Concat(commits.Select(commit => $"{emptyTree} {commit.Tree}\n").Distinct());
        Dictionary<string, List<string>> trees = [];
        List<string> files = [];
        foreach (string[] line in git.Run(["-c", "core.quotePath=false", "diff-tree", "--stdin", "-r", "--", .. paths.Pathspecs()], pairs))
        {
            // For each pair, Git prints a line with the two tree ids, and then ':000000 MODE ZEROS BLOB A PATH' for each file. The lines
            // arrive split into words, so a path with spaces must be joined again.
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

    private static GitCommit WithFingerprints(GitCommit commit, List<string> files, GradedPaths paths)
    {
        // The first folder is that of the graded lab. The other folders belong to the labs that it builds on. Fingerprint covers all of
        // them, and LabFingerprint only the first.
        var labFiles = files.FindAll(file => file.Contains(paths.Folders[0], StringComparison.OrdinalIgnoreCase));
        // If the lab's folder has no files, the lab may have been elsewhere at the time, and its sources are unknown. Use the commit's id
        // as the fingerprint, so that it matches no other commit.
        if (labFiles.Count == 0) return commit with { Fingerprint = commit.Id };

        return commit with { Fingerprint = FingerprintOf(files), LabFingerprint = FingerprintOf(labFiles) };
    }

    private static string FingerprintOf(List<string> files) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', files))));
}

/// <summary>A branch of a clone.</summary>
/// <param name="Tip">The id of its latest commit.</param>
/// <param name="Reference">Its full name, such as <c>refs/heads/main</c>.</param>
internal sealed record Branch(string Tip, string Reference)
{
    /// <summary>Its name as people write it, such as <c>main</c> or <c>origin/main</c>.</summary>
    public string Name => Reference.Split('/', 3)[^1];
}
