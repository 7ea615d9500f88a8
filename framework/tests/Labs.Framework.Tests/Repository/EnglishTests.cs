using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that documents, messages and comments have no phrase that must be read twice.</summary>
[TestFixture]
internal sealed class EnglishTests
{
    // The phrase, as a regular expression, and what to write instead.
    private static readonly (Regex Phrase, string Better)[] Phrases =
    [
        (Phrase(@"nobody|somebody|everybody|anybody|whoever"), "no server, a client, all servers, any caller"),
        (Phrase(@"(?<!there )(is|are|was|were) no (?!longer|more|\w+er )\w+"), "is not a"),
        (Phrase(@"(it|which|that|they) (is|are) none"), "is not one"),
        (Phrase(@"hangs? on"), "depends on"),
        (Phrase(@"belongs? into"), "belongs in"),
        (Phrase(@"for ever"), "forever"),
        (Phrase(@"in vain"), "what was expected and did not happen"),
        (Phrase(@"made smaller"), "shrunk"),
        (Phrase(@"at the (most|least)"), "at most, at least"),
        (Phrase(@"(null|empty|true|false|\d) where"), "if"),
        (Phrase(@"of (its|their) own(?! \w)"), "its own, or a separate"),
        (Phrase(@"(the|for|by|of) \w+ alone"), "only the"),
        (new Regex(@"<summary>(What|Who|Whose|Where|How)\b"), "a summary that begins with a noun or a verb"),
    ];

    [Test]
    public void Texts_for_users_have_no_phrase_that_must_be_read_twice()
    {
        Assert.That(WorkingTree.Files.SelectMany(Found), Is.Empty);
        Assert.That(Found(new("README.md", "One.\nIt is no lab, it hangs on the seed.")), Is.EqualTo((string[])
        [
            "README.md(2) says \"is no lab\"; write: is not a",
            "README.md(2) says \"hangs on\"; write: depends on",
        ]));
        Assert.That(Found(new("grader/Any.cs", "// Nobody waits.\nnobody.Wait(\"nobody waits\");")), Has.Exactly(2).Items);
        Assert.That(Found(new("README.md", "There is no lock. Null if it is free. It is no longer open.")), Is.Empty);
    }

    private static IEnumerable<string> Found(RepositoryFile file) =>
        from line in TextsOf(file).Index()
        from phrase in Phrases
        from Match match in phrase.Phrase.Matches(line.Item)
        select $"{file.Path}({line.Index + 1}) says \"{match.Value}\"; write: {phrase.Better}";

    // Users read these files as a whole. In all other code, only messages and comments are text.
    private static IEnumerable<string> TextsOf(RepositoryFile file)
    {
        string[] lines = file.Text.Split('\n');
        if (Regex.IsMatch(file.Path, @"^(framework/Labs\.Framework|labs/[^/]+/(api|src))/|\.md$")) return lines;
        bool isProduct = file.IsCode && !Regex.IsMatch(file.Path, "^((framework|grader)/tests|solutions-private)/");
        return isProduct ? lines.Select(MessagesAndComments) : [];
    }

    private static string MessagesAndComments(string line) =>
        line.TrimStart().StartsWith("//", StringComparison.Ordinal)
            ? line
            : string.Join('\n', line.Split('"').Where((_, part) => part % 2 == 1));

    private static Regex Phrase(string words) => new($@"\b({words})\b", RegexOptions.IgnoreCase);
}
