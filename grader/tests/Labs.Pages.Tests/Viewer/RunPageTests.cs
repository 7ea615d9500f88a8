using System.Text.RegularExpressions;
using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the picture of a run in the form that its reader gets: a file that is opened in a browser.</summary>
public sealed partial class RunPageTests
{
    private const string Hostile = "</script><img src=x onerror=alert(1)><script>alert(2)</script>\u202e";

    private readonly string _folder = Directory.CreateTempSubdirectory("labs-viewer-").FullName;
    private IPage _page = null!;

    // A new window takes more processor time than most tests.
    [OneTimeSetUp]
    public async Task OpenWindow() => _page = await Browser.NewPageAsync();

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task The_page_opens_at_the_failure_and_shows_what_led_to_it()
    {
        var run = new SampleRun(20);
        await Open(run);

        await Expect(_page.Locator("h1")).ToContainTextAsync(run.Reason);
        await Expect(Selected).ToContainTextAsync(run.Reason);
        await Expect(_page.Locator(".chain").First.Locator("li").First).ToContainTextAsync("server 1 receive ← server ");
    }

    [Test]
    public async Task On_a_small_screen_latencies_are_folded_and_no_change_of_state_cuts_a_message()
    {
        await _page.SetViewportSizeAsync(1366, 768);
        await Open(new SampleRun(1) { IsCrowded = true, Text = "news" });
        await _page.Locator(".list").EvaluateAsync("list => list.scrollTop = 0");

        await Expect(_page.Locator(".row.fold").First).ToContainTextAsync("+ 4 changes of latency");
        int[] room = await _page.Locator(".row.receive.changes .text").EvaluateAllAsync<int[]>(
            "texts => texts.map(text => Math.floor(text.parentNode.getBoundingClientRect().right - text.getBoundingClientRect().right))");
        await _page.SetViewportSizeAsync(1440, 900);
        Assert.That(room, Is.Not.Empty.And.All.Positive);
    }

    [TestCase("group-1", "group-2")]
    [TestCase("store")]
    [TestCase("group-1", "group-2", "second-controller")]
    public async Task The_headings_of_the_lanes_are_whole_and_differ(params string[] groups)
    {
        await Open(new SampleRun(3) { OtherGroups = groups });
        if (groups.Length > 2)
            await _page.GetByText("Show all 12 nodes").ClickAsync();

        var heads = _page.Locator(".heads span");
        int[] cut = await heads.EvaluateAllAsync<int[]>("""
            heads => heads.map(head => head.matches('.upright *')
              ? head.scrollHeight - Math.min(head.clientHeight, head.parentNode.clientHeight)
              : head.scrollWidth - head.clientWidth)
            """);
        Assert.That(cut, Has.Length.EqualTo(3 + (3 * groups.Length)).And.All.Zero);
        Assert.That(await heads.AllTextContentsAsync(), Is.Unique);
    }

    [Test]
    public async Task The_page_opens_at_a_wrong_answer_that_was_found_later()
    {
        await Open(new SampleRun(20) { HasWrongAnswer = true });

        await Expect(Selected).ToContainTextAsync("is told nothing");
        await Expect(_page.Locator(".side > h2:has-text('Event ') + .text")).ToContainTextAsync("is told nothing");
        await Expect(_page.Locator("header").First).ToContainTextAsync("went wrong at");
        await Expect(_page.GetByRole(AriaRole.Heading, new() { Name = "From call to return: asks for news" })).ToBeVisibleAsync();
    }

    [Test]
    public async Task An_operation_that_the_check_does_not_name_is_not_blamed()
    {
        await Open(new SampleRun(20) { HasLastAnswer = true });

        await Expect(_page.Locator("header").First).Not.ToContainTextAsync("broken by");
        await Expect(_page.GetByRole(AriaRole.Heading, new() { NameRegex = new Regex(": asks$") }))
            .ToHaveTextAsync("Returned before the check failed: asks");
        await _page.Locator("header button", new() { HasText = "noticed after" }).ClickAsync();
        await Expect(Selected).ToContainTextAsync("is told the news");
    }

    [Test]
    public async Task A_long_story_is_told_around_the_wrong_answer_and_counts_what_it_leaves_out()
    {
        var run = new SampleRun(200) { HasWrongAnswer = true, HasLongStory = true };
        var trace = run.Run().Run.Trace;
        int answer = trace.Single(one => one.Event == Simulation.EventKind.Return).Id;
        var told = trace.Where(one => one.Event == Simulation.EventKind.Story).ToLookup(one => one.Id < answer);

        await Open(run);

        var story = _page.Locator(".story button");
        await Expect(story.First).ToContainTextAsync($"({told[true].Count() - 180} earlier steps are left out)");
        await Expect(story.Last).ToContainTextAsync($"({told[false].Count() - 20} later steps are left out)");
        await story.Nth(180).ClickAsync();
        await Expect(Selected.Locator(".number")).ToHaveTextAsync($"{told[true].Last().Id}");
    }

    [Test]
    public async Task An_address_that_is_pasted_into_the_open_page_selects_its_event()
    {
        await Open(new SampleRun(20));
        await _page.Keyboard.PressAsync("k");
        var (address, number) = (await _page.EvaluateAsync<string>("location.href"), await Selected.Locator(".number").InnerTextAsync());
        await _page.Keyboard.PressAsync("v");

        await _page.GotoAsync(address);

        await Expect(Selected.Locator(".number")).ToHaveTextAsync(number);
    }

    [Test]
    public async Task A_reloaded_page_with_a_new_run_opens_at_its_failure()
    {
        await Open(new SampleRun(20));
        await _page.Keyboard.PressAsync("k");
        var later = new SampleRun(30);
        CheckedPicture.Write(new RunPage("Servers hear few rumors", later.Run()), new Uri(_page.Url).LocalPath);

        await _page.ReloadAsync();

        await Expect(Selected).ToContainTextAsync(later.Reason);
    }

    [Test]
    public async Task A_timeout_shows_the_operation_without_an_answer()
    {
        await Open(new SampleRun(20) { IsStuck = true });

        await Expect(_page.GetByRole(AriaRole.Heading, new() { Name = "Without an answer: asks for news" })).ToBeVisibleAsync();
    }

    [Test]
    public async Task A_run_with_an_exception_opens_at_the_exception()
    {
        var run = new SampleRun(20) { HasException = true };
        await Open(run);

        await Expect(Selected).ToContainTextAsync(run.Reason);
    }

    [Test]
    public async Task An_undecided_run_is_not_shown_as_a_failure()
    {
        await Open(new SampleRun(20) { IsUndecided = true });

        await Expect(_page.Locator("header").First).ToContainTextAsync("inconclusive at");
        await Expect(_page.Locator("header").First).Not.ToContainTextAsync("broken by");
    }

    [Test]
    public async Task Servers_that_were_replaced_have_no_columns()
    {
        await Open(new SampleRun(20) { HasPredecessors = true });

        await Expect(_page.Locator(".heads span")).ToHaveCountAsync(3);
    }

    [Test]
    public async Task A_server_that_has_crashed_is_marked_as_down()
    {
        await Open(new SampleRun(20) { HasCrash = true });

        await Expect(_page.Locator(".side .all")).ToContainTextAsync("server 2 (down)");
    }

    [Test]
    public async Task Keys_move_from_event_to_event()
    {
        await Open(new SampleRun(20));
        string failure = await Selected.InnerTextAsync();

        await _page.Keyboard.PressAsync("k");
        string before = await Selected.InnerTextAsync();
        await _page.Keyboard.PressAsync("ArrowDown");
        string again = await Selected.InnerTextAsync();
        await _page.Keyboard.PressAsync("ArrowLeft");
        await _page.Keyboard.PressAsync("v");
        string end = await Selected.InnerTextAsync();

        Assert.That(new[] { before == failure, again == failure, end == failure }, Is.EqualTo(new[] { false, true, true }));
        await _page.Keyboard.PressAsync("?");
        await Expect(_page.GetByRole(AriaRole.Dialog)).ToBeVisibleAsync();
    }

    [Test]
    public async Task Enter_selects_the_other_end_of_a_message()
    {
        await Open(new SampleRun(20));
        await _page.Locator(".row.receive").Last.ClickAsync();
        string text = await Selected.Locator(".text").First.InnerTextAsync();

        await _page.Keyboard.PressAsync("Enter");

        await Expect(Selected).ToHaveClassAsync(new Regex("send"));
        await Expect(Selected).ToContainTextAsync(text);
    }

    [Test]
    public async Task Search_finds_events_and_the_filter_hides_them()
    {
        await Open(new SampleRun(20));
        await _page.Keyboard.PressAsync("/");
        await _page.Keyboard.TypeAsync("heard 7:");
        await _page.Keyboard.PressAsync("Enter");
        await Expect(Selected).ToContainTextAsync("heard 7:");

        await _page.Keyboard.PressAsync("Escape");
        await _page.GetByText("Filter").ClickAsync();
        await _page.GetByLabel("server 2", new() { Exact = true }).UncheckAsync();

        Assert.That(await _page.Locator(".row .node").AllInnerTextsAsync(), Has.Some.Contains("server 0").And.None.Contains("server 2"));
    }

    [Test]
    public async Task A_failing_run_is_compared_with_the_nearest_passing_run()
    {
        await Open(new SampleRun(20), new PassingRun("server 2 is slow", new SampleRun(30).Run()));

        await _page.GetByText("compare the two runs").ClickAsync();

        var comparison = _page.GetByRole(AriaRole.Dialog, new() { Name = "Two runs compared" });
        await Expect(comparison).ToContainTextAsync("Without this: server 2 is slow");
        await Expect(comparison.Locator(".differs").First).ToContainTextAsync(new SampleRun(20).Reason);
    }

    [Test]
    public async Task Text_from_a_submission_runs_no_script_and_loads_nothing()
    {
        List<string> seen = [];
        _page.Dialog += (_, dialog) => seen.Add(dialog.Message);
        _page.Request += (_, request) => seen.Add(request.Url);
        _page.PageError += (_, error) => seen.Add(error);

        await Open(new SampleRun(5) { Text = Hostile });

        await Expect(_page.Locator("h1")).ToContainTextAsync("<img src=x onerror=alert(1)>");
        Assert.That(await _page.Locator("img").CountAsync(), Is.Zero);
        Assert.That(seen, Is.EqualTo(new[] { _page.Url.Split('#')[0] }));
    }

    [TestCase(ColorScheme.Light)]
    [TestCase(ColorScheme.Dark)]
    public async Task The_page_is_accessible(ColorScheme scheme)
    {
        await _page.EmulateMediaAsync(new() { ColorScheme = scheme });
        // The check looks at each word, which takes a while.
        await Open(new SampleRun(3));

        // The two schemes differ only in their colors.
        var result = await _page.RunAxe(scheme == ColorScheme.Light ? null : new AxeRunOptions
        {
            RunOnly = new RunOnlyOptions { Type = "rule", Values = ["color-contrast"] },
        });

        Assert.That(result.Violations.Select(violation => $"{violation.Impact}: {violation.Help}: {violation.Nodes[0].Html}"), Is.Empty);
    }

    /// <summary>Measures the page's processor time, because elapsed time depends on the load of the machine.</summary>
    [Test]
    [Category("Long")]
    public async Task A_page_with_fifty_thousand_events_is_small_and_opens_and_scrolls_fast()
    {
        await _page.CloseAsync();
        _page = await Browser.NewPageAsync();
        var tools = await _page.Context.NewCDPSessionAsync(_page);
        await tools.SendAsync("Performance.enable", new() { ["timeDomain"] = "threadTicks" });
        var run = new SampleRun(3600);

        await Open(run);
        double opened = await BusySeconds(tools);
        const int Steps = 100;
        for (var i = 0; i < Steps; i++)
            await _page.EvaluateAsync("() => new Promise(done => { document.querySelector('.list').scrollTop -= 100; requestAnimationFrame(() => requestAnimationFrame(done)); })");
        double scrolled = await BusySeconds(tools) - opened;

        var shown = EventCount().Match(await _page.GetByRole(AriaRole.Status).InnerTextAsync());
        using var scope = Assert.EnterMultipleScope();
        Assert.That(int.Parse(shown.Groups["count"].Value, null), Is.GreaterThan(50_000));
        Assert.That(new DirectoryInfo(_folder).EnumerateFiles().Max(file => file.Length), Is.LessThan(2_000_000));
        Assert.That(opened, Is.LessThan(1));
        Assert.That(scrolled / Steps, Is.LessThan(1 / 60d));
        await TestContext.Out.WriteLineAsync($"{shown.Value}, opened in {opened:0.000} s, {scrolled / Steps * 1000:0.0} ms a step");
    }

    private ILocator Selected => _page.Locator(".row[aria-selected=true]");

    private static async Task<double> BusySeconds(ICDPSession tools)
    {
        var metrics = await tools.SendAsync("Performance.getMetrics");
        return metrics!.Value.GetProperty("metrics").EnumerateArray()
            .First(metric => metric.GetProperty("name").GetString() == "TaskDuration")
            .GetProperty("value").GetDouble();
    }

    private async Task Open(SampleRun run, PassingRun? passing = null)
    {
        string path = Path.Combine(_folder, $"{TestContext.CurrentContext.Test.ID}.html");
        var picture = new RunPage("Servers hear few rumors", run.Run()) { Replays = ["./lab replay rumors"], Passing = passing };
        CheckedPicture.Write(picture, path);
        await _page.GotoAsync(new Uri(path).AbsoluteUri);
        await Expect(Selected).ToBeVisibleAsync();
    }

    [GeneratedRegex(@"of (?<count>\d+) events", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EventCount();
}
