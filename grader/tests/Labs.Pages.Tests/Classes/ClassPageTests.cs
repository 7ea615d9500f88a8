using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using Labs.Reporting;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Uses the pages of a <see cref="GradedClass"/> in a browser, and compares each link's target with the text beside it.</summary>
public sealed partial class ClassPageTests
{
    private GradedClass _class = null!;
    private IPage _page = null!;

    private ILocator Names => _page.Locator("#students tbody tr:visible td:first-child");

    [OneTimeSetUp]
    public async Task GradeClass()
    {
        _class = new GradedClass();
        _page = await Browser.NewPageAsync();
    }

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        _class.Dispose();
    }

    [SetUp]
    public async Task OpenOverview()
    {
        // Opening the current address again would only reload the page.
        await _page.GotoAsync("about:blank");
        await _page.GotoAsync(_class.UrlOf("results/index.html"));
    }

    [Test]
    public async Task Each_row_has_the_score_or_the_state_of_the_gradebook()
    {
        string[] rows = await Columns("Student", "Login", "Section", "Points", "A", "B");

        Assert.That(rows, Is.EquivalentTo(_class.Gradebook().Select(cell => string.Join('|',
            cell("name"), cell("login"), cell("section"), cell("final_score") is [_, ..] score ? score : cell("state"), cell("part_A"),
            cell("part_B")))));
        Assert.That(await Columns("Login", "Team", "Points", "Notes"), Is.SupersetOf([
            "bberg||1|1 = 3 - 2", "cchen|Team 10|2|", "ddesai|Team 10|1.5|1.5 = 2 - 0.5", "gito||excused|"]));
        Assert.That(await Columns("Login", "Team"), Is.SupersetOf(["aroth|Team 2", "lwozniak|Team 2"]));
        await Expect(_page.Locator("img")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task Each_link_of_the_overview_leads_to_what_stands_beside_it()
    {
        string[] kinds = ["#students td:first-child a", "#students td.n a", "td.map > a", "td.map em a", "#similar + table a", "p > a"];
        var links = await Task.WhenAll(kinds.Select(Links));
        Assert.That(links, Has.None.Empty);
        await Expect(_page.Locator("a")).ToHaveCountAsync(links.Sum(ofKind => ofKind.Length));

        foreach (var link in links[5].Where(link => !link.Url.Contains('#')))
            Assert.That(new Uri(link.Url).LocalPath, Does.Exist.And.EqualTo(Path.GetFullPath(_class.PathOf($"results/{link.Text}"))));
        foreach (var link in links[5].Where(link => link.Url.Contains('#')))
            await Expect(_page.Locator(new Uri(link.Url).Fragment)).ToHaveCountAsync(1);
        foreach (var link in links[0])
            Assert.That(await File.ReadAllTextAsync(new Uri(link.Url).LocalPath), Does.Match($"counts for .*{Regex.Escape(link.Text)}"));
        foreach (var link in links[1])
        {
            await OpenFailuresOf(link, link.Beside[0]);
            await Expect(_page.Locator("h2")).ToHaveCountAsync(int.Parse(link.Text));
        }

        foreach (var link in links[2])
        {
            await OpenFailuresOf(link, link.Beside[0]);
            Assert.That(link.Text, Is.EqualTo($"{await _page.Locator("h2:target").TextContentAsync()}: failed"));
        }

        foreach (var link in links[3])
        {
            await OpenFailuresOf(link, link.Beside[0]);
            await Expect(_page.Locator("pre").First).ToContainTextAsync(link.Text.Replace("fails in every scenario: ", ""));
        }

        foreach (var link in links[4])
        {
            await OpenFailuresOf(link, link.Text.Split("; ")[0]);
            string failure = (await _page.Locator("h2:target + p + pre").TextContentAsync())!.Split('\n')[0];
            Assert.That(WithoutNumbers(link.Beside[1]), Does.StartWith(WithoutNumbers(failure)));
        }
    }

    [Test]
    public async Task Each_link_of_a_page_of_failures_opens_the_run_beside_it()
    {
        List<Link> pictures = [];
        foreach (string submission in _class.Gradebook().Select(cell => cell("student")).Except([""]))
        {
            await _page.GotoAsync(_class.UrlOf($"results/{submission}/failures.html"));
            await Expect(_page.Locator("h1")).ToHaveTextAsync($"{submission}: failures, for instructors only");
            Assert.That(
                (await Links("p > a")).Select(link => link.Url),
                Is.EqualTo([_class.UrlOf("results/index.html"), _class.UrlOf($"results/{submission}/report.txt")]));
            pictures.AddRange(await Links("pre > a:not([href^='#'])"));
            var result = ResultReader.Read(await File.ReadAllBytesAsync(_class.PathOf($"results/{submission}/result.json")));
            foreach (var link in await Links("pre > a[href^='#']"))
            {
                var failure = result.Tests.SelectMany(test => test.Failures).First(one => link.Beside[0].Contains(Hex.Format(one.Seed)));
                await Expect(_page.Locator($"{new Uri(link.Url).Fragment} + p + pre")).ToContainTextAsync(failure.Reason);
            }
        }

        Assert.That(pictures, Has.Count.AtLeast(5));
        foreach (var link in pictures)
        {
            await _page.GotoAsync(link.Url);
            Assert.That(link.Beside[0], Does.Match($"{Trial()}"));
            await Expect(_page.Locator("body")).ToContainTextAsync(Trial().Match(link.Beside[0]).Value);
        }
    }

    [TestCase("efaure", "Émile Faure")]
    [TestCase("EMILE ", "Émile Faure")]
    [TestCase("Jiri Nova\u0301k", "Jiří Novák")]
    [TestCase("lucja woz", "Łucja Woźniak")]
    [TestCase("team 10", "Cy Chen", "Dev Desai")]
    [TestCase("team 2", "Ana Roth", "Łucja Woźniak")]
    [TestCase("excused", "Gen Ito")]
    [TestCase("U4@example.edu", "Bo Berg")]
    [TestCase("77109", "Hana Kim")]
    [TestCase("roth ana", "Ana Roth")]
    [TestCase("Faure,  Emile", "Émile Faure")]
    [TestCase("o'shea", "Niamh O’Shea")]
    [TestCase("O’Shea Niamh", "Niamh O’Shea")]
    [TestCase("title=’pwned’> min", "Min <img src=x onerror=document.title='pwned'>")]
    public async Task A_search_finds_students_by_any_id_and_any_spelling_of_their_name(string text, params string[] names)
    {
        await _page.Locator("#text").FillAsync(text);

        await Expect(Names).ToHaveTextAsync(names);
    }

    [Test]
    public async Task The_filters_select_single_students()
    {
        await _page.Locator("#section").SelectOptionAsync("Tuesday");
        await Expect(_page.Locator("#count")).ToHaveTextAsync("6 of 12 shown");
        await ExpectAfterClick(_page.Locator("th.map button").First, "Dev Desai", "Émile Faure");
        await ExpectAfterClick(_page.Locator(".bars button", new() { HasText = "30 %" }), "Dev Desai");
        await ExpectAfterClick(_page.GetByRole(AriaRole.Button, new() { Name = "excused: 1" }), "Gen Ito");
        await ExpectAfterClick(_page.GetByRole(AriaRole.Button, new() { Name = "unresolved", Exact = true }), "Zoë Young");

        async Task ExpectAfterClick(ILocator button, params string[] names)
        {
            await button.ClickAsync();
            await Expect(Names).ToHaveTextAsync(names);
            await button.ClickAsync();
        }
    }

    [Test]
    public async Task Names_are_sorted_from_A_to_Z_and_points_from_the_top()
    {
        const string Initials = "ABCDÉGHJŁMNZ";
        Assert.That(string.Concat((await Columns("Student")).Select(name => name[0])), Is.EqualTo(Initials));

        await SortBy("Points");
        Assert.That((await Columns("Points"))[..8], Is.EqualTo(["5", "5", "4", "2", "2", "1.5", "1", "0"]));
        await SortBy("Team");
        Assert.That((await Columns("Team"))[..4], Is.EqualTo(["Team 2", "Team 2", "Team 10", "Team 10"]));
        await SortBy("Student");
        Assert.That(string.Concat((await Columns("Student")).Select(name => name[0])), Is.EqualTo(Initials));
        await SortBy("Student");
        await Expect(Names.First).ToHaveTextAsync("Zoë Young");
    }

    [Test]
    public async Task A_student_without_work_has_the_state_of_the_gradebook()
    {
        Assert.That(_class.Gradebook().Single(cell => cell("login") == "noshea")("state"), Is.EqualTo("graded"));
        await Expect(_page.Locator("#students tr", new() { HasText = "noshea" }).Locator(".map")).ToHaveTextAsync(new Regex("^graded"));

        await _page.GetByRole(AriaRole.Button, new() { Name = "no submission: 1" }).ClickAsync();

        await Expect(Names).ToHaveTextAsync(["Hana Kim"]);
    }

    [Test]
    public async Task The_report_of_an_excused_student_shows_the_reason()
    {
        string report = await File.ReadAllTextAsync(_class.PathOf("results/gito/report.txt"));

        Assert.That(report, Does.Contain("Gen Ito: excused: In hospital"));
    }

    [Test]
    public async Task A_click_on_a_scenario_shows_who_fails_it_and_names_it()
    {
        var scenario = _page.Locator("#scenarios tbody tr").First;
        string title = await scenario.Locator("td").First.InnerTextAsync();
        await _page.Locator("#section").SelectOptionAsync("Tuesday");

        await scenario.ClickAsync();

        await Expect(Names).ToHaveTextAsync(["Dev Desai", "Émile Faure"]);
        await Expect(_page.Locator("#chosen")).ToHaveTextAsync($"Fails: {title}");
        await Expect(_page.Locator("#chosen")).ToBeInViewportAsync();
        await _page.Locator("#chosen").ClickAsync();
        await Expect(_page.Locator("#count")).ToHaveTextAsync("6 of 12 shown");
        await Expect(_page.Locator("#chosen")).ToBeHiddenAsync();
        await _page.Locator("th.map button").First.ClickAsync();
        await Expect(_page.Locator("#chosen")).ToHaveTextAsync($"Fails: {title}");
    }

    [Test]
    public async Task The_filters_and_the_order_survive_reloads_and_any_number_of_Back_and_Forward()
    {
        await _page.Locator("#text").FillAsync("team");
        await _page.Locator("#section").SelectOptionAsync("Tuesday");
        await SortBy("Points");
        await ExpectAfter(() => _page.ReloadAsync());

        await _page.Locator("#students td.n a:visible").ClickAsync();
        await _page.WaitForURLAsync("**/failures.html");
        for (int round = 0; round < 3; round++)
        {
            await ExpectAfter(() => _page.GoBackAsync());
            await _page.GoForwardAsync();
        }

        await _page.GoBackAsync();
        // The first click adds an entry to the history, and the second one replaces that entry.
        for (int click = 0; click < 2; click++)
        {
            await _page.Locator("a[href='#similar']").ClickAsync();
            await ExpectAfter(() => _page.ReloadAsync());
        }

        async Task ExpectAfter(Func<Task> navigate)
        {
            await navigate();
            await Expect(Names).ToHaveTextAsync(["Łucja Woźniak", "Dev Desai"]);
            await Expect(_page.Locator("#text")).ToHaveValueAsync("team");
            await Expect(_page.Locator("#section")).ToHaveValueAsync("Tuesday");
        }
    }

    [Test]
    public async Task A_reload_drops_only_the_filters_that_a_rewritten_page_lacks()
    {
        string page = await File.ReadAllTextAsync(_class.PathOf("results/index.html"));
        await File.WriteAllTextAsync(_class.PathOf("rewritten.html"), page);
        await _page.GotoAsync(_class.UrlOf("rewritten.html"));
        await _page.Locator("#section").SelectOptionAsync("Tuesday");
        await _page.GetByRole(AriaRole.Button, new() { Name = "excused: 1" }).ClickAsync();
        await File.WriteAllTextAsync(_class.PathOf("rewritten.html"), page.Replace("=\"excused\"", "=\"not started\""));

        await _page.ReloadAsync();

        await Expect(_page.Locator("#count")).ToHaveTextAsync("6 of 12 shown");
    }

    [Test]
    public async Task The_open_questions_come_first_and_are_counted_once()
    {
        await Expect(_page.Locator("#check > h2 + #unresolved h3")).ToHaveTextAsync("Unresolved: 2");
        await Expect(_page.Locator("#unresolved li > p")).ToHaveTextAsync([new Regex("^To decide, "), new Regex("^To decide, ")]);
        await Expect(_page.Locator("#check th").First).ToHaveTextAsync("No final score yet");
    }

    [Test]
    public async Task A_cell_names_its_scenario_and_the_filters_are_accessible()
    {
        var cell = _page.Locator("td.map > a").First;

        await cell.HoverAsync();

        await Expect(cell).ToHaveAttributeAsync("title", "It comes back within a second");
        Assert.That((await _page.Locator("#tools").RunAxe()).Violations.Select(violation => violation.Id), Is.Empty);
        Assert.That((await _page.Locator("#scenarios").RunAxe()).Violations.Select(violation => violation.Id), Is.Empty);
    }

    [Test]
    public async Task Each_similar_pair_opens_its_own_page_with_the_lines_of_the_files()
    {
        await _page.GotoAsync(_class.UrlOf("copies/index.html"));
        await Expect(_page.Locator("#unread li")).ToHaveTextAsync([new Regex(@"^jnovak \(Jiří Novák\): .*damaged")]);
        var links = await Links("a");
        Assert.That(links.Select(link => link.Text), Does.Contain("aroth (Ana Roth) and gito (Gen Ito)").And.None.Match("aroth.*lwozniak"));

        foreach (var link in links)
        {
            await _page.GotoAsync(link.Url);
            await Expect(_page.Locator("h1")).ToHaveTextAsync($"{link.Text}: {link.Beside[0]}");
            Assert.That((await Links("a")).Select(back => back.Url), Is.EqualTo([_class.UrlOf("copies/index.html")]));
            string[] lines = await File.ReadAllLinesAsync(_class.PathOf($"class/{link.Text.Split(' ')[0]}/echo/src/Theirs.cs"));
            Assert.That(
                await _page.Locator(".pair > :first-child span").AllTextContentsAsync(),
                Is.EqualTo(lines.Select((line, i) => $"{i + 1}{line}")));
        }

        await _page.GotoAsync(links[0].Url);
        await Expect(_page.Locator(".same", new() { HasText = "foreach" })).ToHaveCountAsync(2);
        Assert.That((await _page.Locator(".pair").RunAxe()).Violations.Select(violation => violation.Id), Is.Empty);
    }

    [GeneratedRegex(@"--scenario \w+ --seed 0x[0-9a-f]+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Trial();

    private static string WithoutNumbers(string text) => string.Concat(text.Where(letter => !char.IsDigit(letter)));

    private Task SortBy(string heading) => _page.Locator("#students th").GetByText(heading, new() { Exact = true }).ClickAsync();

    // Returns the cells under some headings for each row, joined by '|'.
    private Task<string[]> Columns(params string[] headings) => _page.Locator("#students").EvaluateAsync<string[]>(
        """
        (table, headings) => {
          const all = [...table.tHead.rows[0].cells].map(head => head.textContent.trim());
          return [...table.tBodies[0].rows].map(row => headings.map(one => row.cells[all.indexOf(one)].textContent.trim()).join('|'));
        }
        """,
        headings);

    private async Task<Link[]> Links(string selector)
    {
        string[][] links = await _page.Locator(selector).EvaluateAllAsync<string[][]>("""
            links => links.map(link => [link.href, link.ariaLabel ?? link.textContent,
              ...[...link.closest('tr')?.cells ?? [link.parentElement]].map(cell => cell.textContent)])
            """);
        return [.. links.Select(link => new Link(link[0], link[1], link[2..]))];
    }

    // Follows a link, which must lead to the failures of the submission that the gradebook has for a student.
    private async Task OpenFailuresOf(Link link, string student)
    {
        await _page.GotoAsync(link.Url);
        string submission = _class.Gradebook().Single(cell => cell("name") == student)("student");
        Assert.That(await _page.TitleAsync(), Does.StartWith($"{submission}: "));
    }

    // Beside has the cells of the link's row, or else the text of its paragraph.
    private sealed record Link(string Url, string Text, string[] Beside);
}
