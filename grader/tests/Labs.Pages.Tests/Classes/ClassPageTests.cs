using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the page of a large class in the form that an instructor gets: a file that is opened in a browser.</summary>
public sealed class ClassPageTests
{
    private const int Students = 300;

    private readonly string _folder = Directory.CreateTempSubdirectory("labs-pages-").FullName;
    private IPage _page = null!;

    private ILocator Rows => _page.Locator("#students tbody tr:visible");

    [OneTimeSetUp]
    public async Task OpenWindow() => _page = await Browser.NewPageAsync();

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    // Each scenario adds a cell to each row, and the browser's work grows with the cells.
    [SetUp]
    public Task OpenNarrowPage() => Open(scenarios: 8);

    [Test]
    [Category("Long")]
    public async Task Students_can_be_filtered_by_text_section_state_and_scenario()
    {
        await _page.Locator("#text").FillAsync("anna barson");
        await Expect(_page.Locator("#count")).ToContainTextAsync($" of {Students} shown");
        await _page.Locator("#text").FillAsync("anna barson ");
        await Expect(_page.Locator("#count")).ToContainTextAsync($" of {Students} shown");
        await _page.Locator("#text").FillAsync("");
        await _page.Locator("#section").SelectOptionAsync("Monday");
        await Expect(Rows).ToHaveCountAsync(Students / 2);
        await _page.GetByRole(AriaRole.Button, new() { Name = "no submission: 3" }).ClickAsync();
        await Expect(Rows).ToHaveCountAsync(1);
        await _page.GetByRole(AriaRole.Button, new() { Name = "no submission: 3" }).ClickAsync();

        var last = _page.Locator("th.map button").Last;
        await last.ClickAsync();

        int shown = await Rows.CountAsync();
        Assert.That(shown, Is.InRange(1, (Students / 2) - 1));
        // Students who fail every scenario have words instead of cells.
        await Expect(Rows.Locator("td.map > :last-child:is(a, em)")).ToHaveCountAsync(shown);
    }

    [Test]
    [Category("Long")]
    public async Task A_click_on_the_points_column_sorts_numerically()
    {
        await _page.Locator("#students th", new() { HasText = "Points" }).ClickAsync();

        string[] points = [.. await _page.Locator("#students tbody tr td:nth-child(3)").AllInnerTextsAsync()];
        Assert.That(points.Where(text => text.Length > 0).Select(int.Parse), Is.Ordered.Descending);
    }

    [Test]
    public async Task A_red_cell_links_to_the_failure_and_names_its_scenario()
    {
        var cell = _page.Locator("td.map a:not(.n)").First;

        await cell.HoverAsync();

        await Expect(cell).ToHaveAttributeAsync("title", new Regex("^Servers agree in case [0-9]+$"));
        await Expect(cell).ToHaveAccessibleNameAsync(new Regex("^Servers agree in case [0-9]+: (failed|inconclusive)$"));
        Assert.That(await cell.GetAttributeAsync("href"), Does.Match("^s[0-9]+/failures.html#s[0-9]+$"));
    }

    [Test]
    [Category("Long")]
    public async Task The_filters_are_accessible()
    {
        var result = await _page.Locator("#tools").RunAxe();

        Assert.That(result.Violations.Select(violation => $"{violation.Impact}: {violation.Help}: {violation.Nodes[0].Html}"), Is.Empty);
    }

    [Test]
    public async Task A_similar_failure_links_to_the_report_of_each_student()
    {
        var student = _page.Locator("#similar + table a").First;

        Assert.That(await student.GetAttributeAsync("href"), Does.Match("^s[0-9]+/failures.html#s[0-9]+$"));
    }

    [Test]
    [Category("Long")]
    public async Task The_page_of_a_large_class_opens_within_ten_seconds()
    {
        await Open(scenarios: 70);

        double ready = await _page.EvaluateAsync<double>("performance.getEntriesByType('navigation')[0].domComplete");

        TestContext.Out.WriteLine($"{new FileInfo(Path.Combine(_folder, "index.html")).Length:N0} bytes, ready after {ready:N0} ms");
        Assert.That(ready, Is.LessThan(10_000), "on a busy machine");
    }

    [Test]
    public async Task Text_from_a_student_never_becomes_markup()
    {
        await Expect(_page.Locator("img")).ToHaveCountAsync(0);
        await Expect(_page).ToHaveTitleAsync("Agreement among servers");
    }

    private async Task Open(int scenarios)
    {
        string file = Path.Combine(_folder, "index.html");
        await File.WriteAllTextAsync(file, SampleClass.Page(Students, scenarios));
        await _page.GotoAsync(new Uri(file).AbsoluteUri);
    }
}
