using System.Text;
using Deque.AxeCore.Playwright;
using Labs.Grader;
using Labs.Grader.Classes;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the page that shows two similar submissions side by side.</summary>
public sealed class CopyPageTests
{
    [Test]
    public async Task Blank_lines_in_shared_code_are_not_links()
    {
        string body = string.Join("\n\n \t\n", Enumerable.Range(0, 8).Select(i => $"int Next{i}(int x) => (x * x) + {i};"));
        SourceFile[] files = [new("Server.cs", Encoding.UTF8.GetBytes($"class Server {{\n{body}\n}}"))];
        var first = new ComparedSubmission("s1", "", files, new Fingerprints(files, new HashSet<ulong>()));
        var page = await Browser.NewPageAsync();
        await using var window = page.Context;

        await page.SetContentAsync(CopyPages.Pair(new SimilarPair(first, first with { Name = "s2" }, first.Prints.Count)));

        await Expect(page.Locator("pre a").First).ToBeVisibleAsync();
        var result = await page.Locator(".pair").RunAxe();
        Assert.That(result.Violations.Select(violation => violation.Id), Is.Empty);
    }
}
