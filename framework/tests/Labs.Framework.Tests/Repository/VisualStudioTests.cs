using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Labs.Repository.Tests;

/// <summary>Checks that the build files use only what Visual Studio's MSBuild has. It runs on .NET Framework.</summary>
/// <remarks>Before you add a function to a list, look it up in the documentation of .NET Framework 4.7.2.</remarks>
[TestFixture]
internal sealed class VisualStudioTests
{
    // Each function has its number of arguments. Those without a type are methods of a string.
    private static readonly string[] Functions =
    [
        "System.DateTime::UtcNow/0", "System.IO.File::ReadAllText/1", "System.IO.Path::ChangeExtension/2",
        "System.IO.Path::GetDirectoryName/1", "System.IO.Path::GetFileName/1", "System.IO.Path::GetFullPath/1", "System.String::Copy/1",
        "System.String::Join/2", "System.Text.RegularExpressions.Regex::Escape/1", "System.Text.RegularExpressions.Regex::IsMatch/2",
        "System.Text.RegularExpressions.Regex::Match/2", "System.Text.RegularExpressions.Regex::Replace/3",
        "System.String::CompareOrdinal/2",
        "Contains/1", "EndsWith/1", "EndsWith/2", "Replace/2", "Split/1", "StartsWith/1", "StartsWith/2", "Substring/1", "Substring/2",
        "ToLowerInvariant/0", "Trim/0", "Trim/1", "TrimEnd/1",
    ];

    private static readonly string[] Tasks =
    [
        "CallTarget", "Copy", "Delete", "Error", "Exec", "GetFileHash", "Message", "MSBuild", "ReadLinesFromFile", "Touch", "Warning",
        "WriteLinesToFile",
    ];

    private static IEnumerable<(string File, XElement Element)> Elements =>
        from file in WorkingTree.Files
        where Path.GetExtension(file.Path) is ".props" or ".targets" or ".csproj"
        from element in XDocument.Parse(file.Text).Descendants()
        select (file.Path, element);

    [Test]
    public void Each_property_function_is_one_that_NET_Framework_has()
    {
        var calls = (
            from one in Elements
            let content = one.Element.HasElements ? "" : one.Element.Value
            from text in one.Element.Attributes().Select(attribute => attribute.Value).Append(content)
            from call in CallsIn(text)
            where !call.StartsWith("MSBuild::", StringComparison.Ordinal)
            select (one.File, Call: call)).ToList();

        Assert.That(calls, Is.Not.Empty);
        Assert.That(calls.Where(one => !Functions.Contains(one.Call)), Is.Empty);
    }

    [Test]
    public void Each_task_comes_with_MSBuild()
    {
        var used = Elements.Select(one => one.Element).Where(element => element.Parent?.Name == "Target" || element.Name == "UsingTask");

        Assert.That(used.Select(task => task.Name.LocalName).Except(["PropertyGroup", "ItemGroup"]), Is.Not.Empty.And.SubsetOf(Tasks));
    }

    [TestCase("$([System.IO.Path]::GetFullPath('$(A)', '$(B)'))", "System.IO.Path::GetFullPath/2")]
    [TestCase("$(A.Replace(',', ')').Trim())", "Replace/2 Trim/0")]
    [TestCase("$(A.Contains('$(B.Replace('a', ','))/', StringComparison.Ordinal))", "Contains/2 Replace/2")]
    public void Calls_are_found_with_their_numbers_of_arguments(string text, string calls) =>
        Assert.That(string.Join(' ', CallsIn(text)), Is.EqualTo(calls));

    private static IEnumerable<string> CallsIn(string text) =>
        from call in Regex.Matches(text, @"\[(?<type>[\w.]+)\](?<name>::\w+)|(?<=\$\([\w.]+|[)\]][\w.]*|::[\w.]+)\.(?<name>\w+)(?=\()")
        select $"{call.Groups["type"]}{call.Groups["name"]}/{CountArguments(text[(call.Index + call.Length)..])}";

    private static int CountArguments(string rest)
    {
        if (rest is not ['(', not ')', ..]) return 0;
        int count = 1;
        Stack<char> open = new(['(']);
        for (int i = 1; open.Count > 0; i++)
        {
            bool isQuoted = open.Peek() == '\'';
            // Within quotation marks, only a property begins a new level.
            bool opens = isQuoted ? rest[(i - 1)..(i + 1)] == "$(" : rest[i] is '(' or '\'';
            if (opens) open.Push(rest[i]);
            else if (rest[i] == (isQuoted ? '\'' : ')')) open.Pop();
            else if (rest[i] == ',' && open.Count == 1) count++;
        }

        return count;
    }
}
