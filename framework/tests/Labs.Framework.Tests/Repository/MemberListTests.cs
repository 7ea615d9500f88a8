using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that the members which a lab's README lists agree with its skeleton.</summary>
[TestFixture]
internal sealed class MemberListTests
{
    private const string Member = @"^    (?<signature>.+?(?<name>\w+)(\(.*\))?)(;| \{ get; \}) +// part (?<part>[A-Z])\r?$";

    [Test]
    public void Each_listed_member_is_in_the_skeleton_with_the_same_part()
    {
        var members =
            from lab in WorkingTree.Labs
            let skeleton = string.Concat(WorkingTree.Code.Where(file => file.IsIn($"labs/{lab}/src")).Select(file => file.Text))
            let page = File.ReadAllText(WorkingTree.FullPath($"labs/{lab}/README.md"))
            from Match member in Regex.Matches(page, Member, RegexOptions.Multiline | RegexOptions.ExplicitCapture)
            select (Line: $"{lab}: {member.Value}", IsRight: IsIn(skeleton.Replace("async ", "", StringComparison.Ordinal), member));
        var all = members.ToList();

        Assert.That(all, Is.Not.Empty);
        Assert.That(all.Where(member => !member.IsRight).Select(member => member.Line), Is.Empty);
    }

    // Most constructors don't throw, so the skeleton doesn't name their part.
    private static bool IsIn(string skeleton, Match member)
    {
        var parts = Regex.Matches(skeleton, $@"(?<=\b{member.Groups["name"].Value}: part )[A-Z]");
        return skeleton.Contains(member.Groups["signature"].Value, StringComparison.Ordinal)
            && (parts.Count == 0 || parts.Any(part => part.Value == member.Groups["part"].Value));
    }
}
