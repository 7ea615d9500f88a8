using System.Globalization;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the picture of a run in which one server counts a rumor twice, and the scenario waits in vain for equal counts.</summary>
public sealed class StallPageTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("labs-viewer #").FullName;
    private IPage _page = null!;

    [OneTimeSetUp]
    public async Task OpenWindow()
    {
        _page = await Browser.NewPageAsync();
        await File.WriteAllTextAsync(Path.Combine(_folder, "Server.cs"), "count++;\nreturn new Heard(count); // <img src=x>\n");
    }

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task The_page_opens_at_the_last_link_of_the_chain_with_its_code()
    {
        await Open(Run(), _folder);

        await Expect(Selected).ToContainTextAsync("server 2 reply");
        await Expect(_page.Locator(".evidence li").First).ToContainTextAsync("server 0 sends Rumor");
        await Expect(_page.Locator(".excerpt mark")).ToHaveTextAsync("2return new Heard(count); // <img src=x>");
        string? link = await _page.GetByRole(AriaRole.Link, new() { Name = "Server.cs:2" }).First.GetAttributeAsync("href");
        Assert.That(link, Does.StartWith("vscode://file/").And.Contain("labs-viewer%20%23").And.EndWith("/Server.cs:2"));
    }

    [Test]
    public async Task The_timeout_itself_shows_the_clues_instead_of_its_causes()
    {
        await Open(Run(), _folder);

        await _page.Keyboard.PressAsync("v");

        await Expect(Selected).ToContainTextAsync("timed out");
        await Expect(_page.Locator(".side")).ToContainTextAsync("What led to the failure");
        await Expect(_page.Locator(".side")).Not.ToContainTextAsync("Why: the causes");
    }

    [Test]
    public async Task A_page_for_another_machine_names_the_line_but_has_neither_text_nor_link()
    {
        await Open(Run(), sourceFolder: null);

        await Expect(_page.Locator(".side .place").First).ToHaveTextAsync("Server.cs:2");
        await Expect(_page.Locator(".side [href], .excerpt mark")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task A_page_without_code_names_no_line()
    {
        await Open(Run().WithoutCode(), _folder);

        await Expect(_page.Locator(".place, .excerpt")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task A_row_that_is_cut_off_begins_with_the_fields_that_changed()
    {
        await Open(Run(), _folder);

        await Expect(_page.Locator(".row.save .text", new() { HasText = "Count=4" }).First)
            .ToContainTextAsync("Memory(Count=4, Numbers=[…, 1003], Note=");
        await _page.GetByRole(AriaRole.Searchbox).FillAsync("Memory(Count=4, Numbers");
        await Expect(_page.GetByRole(AriaRole.Status)).ToHaveTextAsync("1 found");
    }

    [Test]
    public async Task A_reply_that_is_cut_off_begins_with_its_flags()
    {
        var result = Run();
        var trace = result.Run.Trace.Select(happened => happened.Event == EventKind.Reply
            ? happened with { Value = $"Heard {{ Note = \"{new string('x', 200)}\", Accepted = false }}" }
            : happened);
        await Open(result with { Run = result.Run with { Trace = [.. trace] } }, _folder);

        await Expect(_page.Locator(".row.reply .text").First).ToContainTextAsync("…(Accepted=false, Note=");
    }

    [Test]
    public async Task On_a_laptop_the_events_begin_in_the_first_fifth_of_the_window_and_show_their_numbers()
    {
        var before = _page.ViewportSize!;
        await _page.SetViewportSizeAsync(1366, 650);
        var result = Failing(string.Concat(Enumerable.Repeat("timed out, and a server is in a long state; ", 30)), "");
        var violation = result.Run.Failure!.Violation with { Rule = "soon", Demand = "A `Rumor` spreads within 2 s." };
        result = result with { Run = result.Run with { Failure = result.Run.Failure with { Violation = violation } } };
        await Open(result, _folder);
        var events = await _page.Locator(".events").BoundingBoxAsync();
        await _page.SetViewportSizeAsync(before.Width, before.Height);

        Assert.That(events!.Y, Is.LessThanOrEqualTo(650 / 5));
        await Expect(_page.Locator("header .rule")).ToHaveTextAsync("The rule soon: A Rumor spreads within 2 s.");
        await Expect(Selected.Locator(".number")).ToHaveTextAsync($"{Stall.Explain(result.Run)!.Clues[^1].Event.Id}");
    }

    [Test]
    public async Task The_link_of_a_failure_opens_its_section_of_the_handout_with_the_hints()
    {
        string lab = Directory.CreateDirectory(Path.Combine(_folder, "labs", "toy")).FullName;
        await File.WriteAllLinesAsync(Path.Combine(lab, "README.md"),
        [
            "### Other", "", "No.", "", "### Counts, equal", "", "All counts", "are equal.", "",
            "<details>", "<summary>Hints: all</summary>", "", "- a `Rumor` that", "  came [twice](#other);", "- <img src=x>", "", "</details>", "",
            "## Next", "", "No.",
        ]);
        await Open(Failing("timed out; see labs/toy/README.md#counts-equal", ""), lab);

        await _page.GetByRole(AriaRole.Button, new() { Name = "labs/toy/README.md#counts-equal" }).ClickAsync();

        await Expect(_page.Locator(".hint")).ToBeVisibleAsync();
        await Expect(_page.Locator(".hint :is(h2, p, li)"))
            .ToHaveTextAsync(["Counts, equal", "All counts are equal.", "a Rumor that came twice;", "<img src=x>"]);
    }

    [Test]
    public async Task The_paths_of_a_stack_trace_are_those_that_the_reader_can_open()
    {
        await Open(Failing("timed out", "   at Toy.Count() in toy/src/Toy.cs:line 7"), sourceFolder: null, path => $"labs/{path}");

        await Expect(_page.Locator(".side")).ToContainTextAsync("in labs/toy/src/Toy.cs:line 7");
    }

    [Test]
    public async Task The_page_of_a_broken_budget_opens_at_a_message_of_the_largest_sender()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        world.AddGroup("server", 3, (node, _) => Start(node, new int[3]));
        var run = world.Run(async () =>
        {
            await world.Tester.Delay(1.Seconds());
            Testing.Expect.Budget(world, world.Network.Calls, limit: 1, "rumors");
        });

        await Open(new TrialResult(1, Verdict.Failed, run), sourceFolder: null);

        await Expect(Selected).ToContainTextAsync("server 0 send");
        await Expect(_page.Locator(".evidence .lead")).ToContainTextAsync($"sends Rumor {run.Calls} times");
        await Expect(_page.GetByRole(AriaRole.Button, new() { Name = "Start here:" })).ToContainTextAsync("> ");
    }

    [Test]
    public async Task The_keyboard_reaches_the_timeline_stays_in_it_and_follows_its_links()
    {
        await Open(Run(), _folder);
        var first = _page.Locator(".evidence button").First;

        await _page.Locator(".list").PressAsync("Tab");
        await _page.Keyboard.PressAsync("Tab");
        await _page.Keyboard.PressAsync("Enter");
        await Expect(Selected).ToContainTextAsync("server 0 send");
        await Expect(first).ToBeFocusedAsync();

        await _page.Locator(".list").PressAsync("ArrowUp");
        await _page.Keyboard.PressAsync("t");
        await Expect(first).ToBeFocusedAsync();

        var link = _page.Locator(".side a[href]").First;
        await link.EvaluateAsync("link => link.href = '#followed'");
        await link.PressAsync("Enter");
        await Expect(_page.Locator(".tools .notice")).ToContainTextAsync("The address names no event");
    }

    private ILocator Selected => _page.Locator(".row[aria-selected=true]");

    private static TrialResult Failing(string reason, string details)
    {
        var result = Run();
        return result with { Run = result.Run with { Failure = result.Run.Failure! with { Reason = reason, Details = details } } };
    }

    private static TrialResult Run()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        int[] counts = new int[3];
        world.AddGroup("server", 3, (node, _) => Start(node, counts));
        world.ShowState(node => [new("count", counts[node.Id].ToString(CultureInfo.InvariantCulture))]);
        var run = world.Run(() => Polling.WithinAsync(world, 2.Seconds(), "equal counts", () => Task.FromResult<object?>(null)));
        // Only woven code has lines.
        var lines = run.Trace.Select(happened => happened.Kind == "reply" ? happened with { Source = new("Server.cs", 2) } : happened);
        return new TrialResult(1, Verdict.Failed, run with { Trace = [.. lines] });
    }

    private static INode Start(INode node, int[] counts)
    {
        node.Handle((Rumor rumor) =>
        {
            counts[node.Id] = node.Id == 2 && rumor.Number == 3 ? Math.Min(4, counts[node.Id] + 2) : rumor.Number;
            node.Persister.Save(new Memory(new string('x', 200), counts[node.Id], [.. Enumerable.Range(996, 5 + rumor.Number)]));
            return new Heard(rumor.Number);
        });
        if (node.Id == 0)
        {
            node.Every(50.Milliseconds(), () =>
            {
                counts[0] = Math.Min(3, counts[0] + 1);
                return Task.WhenAll(node.Others.Select(peer => peer.CallAsync(new Rumor(counts[0], "news"))));
            });
        }

        return node;
    }

    private async Task Open(TrialResult result, string? sourceFolder, Func<string, string>? pathFor = null)
    {
        string path = Path.Combine(_folder, $"{TestContext.CurrentContext.Test.ID}.html");
        var picture = new RunPage("Servers count rumors", result) { SourceFolder = sourceFolder, PathFor = pathFor ?? (same => same) };
        CheckedPicture.Write(picture, path);
        await _page.GotoAsync(new Uri(path).AbsoluteUri);
        await Expect(Selected).ToBeVisibleAsync();
    }

    private sealed record Memory(string Note, int Count, int[] Numbers);
}
