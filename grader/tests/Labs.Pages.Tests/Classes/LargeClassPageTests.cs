using NUnit.Framework;

namespace Labs.Pages.Tests;

/// <summary>Tests the overview of a class with many students and scenarios.</summary>
public sealed class LargeClassPageTests
{
    [Test]
    [Category("Long")]
    public async Task The_page_of_a_large_class_opens_within_ten_seconds()
    {
        var folder = Directory.CreateTempSubdirectory("labs-pages-");
        string file = Path.Combine(folder.FullName, "index.html");
        await File.WriteAllTextAsync(file, SampleClass.Page(students: 300, scenarios: 70));
        var page = await Browser.NewPageAsync();
        await using var window = page.Context;

        await page.GotoAsync(new Uri(file).AbsoluteUri);
        double ready = await page.EvaluateAsync<double>("performance.getEntriesByType('navigation')[0].domComplete");

        TestContext.Out.WriteLine($"{new FileInfo(file).Length:N0} bytes, ready after {ready:N0} ms");
        folder.Delete(recursive: true);
        Assert.That(ready, Is.LessThan(10_000), "on a busy machine");
    }
}
