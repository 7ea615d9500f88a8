using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Checks that a picture says so when it lacks events, or can't do exactly what the reader has asked for.</summary>
public sealed class PageNoticeTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("labs-notices-").FullName;
    private IPage _page = null!;

    private ILocator Selected => _page.Locator(".row[aria-selected=true]");

    private ILocator Notice => _page.Locator(".tools .notice");

    private ILocator Search => _page.GetByRole(AriaRole.Searchbox);

    [OneTimeSetUp]
    public async Task OpenWindow() => _page = await Browser.NewPageAsync();

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task A_run_that_has_lost_the_checked_events_says_so_and_offers_no_cause()
    {
        await Open(new SampleRun(100) { HasWrongAnswer = true, TraceLimit = 200 }.Run());

        await Expect(_page.Locator("header .notice")).ToContainTextAsync("events that the check is about are missing");
        await Expect(_page.Locator("header .notice")).ToContainTextAsync("./lab shrink");
        await Expect(_page.Locator("header button", new() { HasText = "event" })).ToHaveCountAsync(0);
        await Expect(_page.Locator(".evidence")).ToHaveCountAsync(0);
        await Expect(_page.Locator(".side .chain li", new() { HasText = "Rumor" })).ToHaveCountAsync(0);
    }

    [Test]
    public async Task A_run_that_has_lost_only_its_beginning_says_so_and_keeps_its_cause()
    {
        await Open(new SampleRun(100) { TraceLimit = 200 }.Run());

        await Expect(_page.Locator("header .notice")).ToContainTextAsync("the events before");
        await Expect(_page.Locator("header button", new() { HasText = "noticed after" })).ToBeVisibleAsync();
    }

    [TestCase("#e=21&run=0123456789abcdef", "belongs to another run")]
    [TestCase("#e=99999", "names no event")]
    [TestCase("#21", "names no event")]
    public async Task An_address_that_does_not_fit_gets_a_notice(string address, string notice)
    {
        await Open(new SampleRun(10).Run(), address);
        await Expect(Notice).ToContainTextAsync(notice);
        await _page.Keyboard.PressAsync("k");
        await Expect(Notice).ToBeHiddenAsync();

        await _page.EvaluateAsync("address => location.hash = address", address);

        await Expect(Notice).ToContainTextAsync(notice);
    }

    [Test]
    public async Task An_address_may_end_a_sentence([Values("", ".", ").")] string end)
    {
        var result = new SampleRun(10).Run();

        await Open(result, $"#e=21&run={result.Run.TraceHash:x16}{end}");

        await Expect(Selected.Locator(".number")).ToHaveTextAsync("21");
        await Expect(Notice).ToBeHiddenAsync();
    }

    [Test]
    public async Task A_hit_that_clears_the_filters_says_so()
    {
        await Open(new SampleRun(10).Run());
        await Hide("log");

        await Search.FillAsync("heard 1:");
        await Search.PressAsync("Enter");

        await Expect(Notice).ToContainTextAsync("The filters hid event");
    }

    [Test]
    public async Task The_keys_work_after_a_click_on_a_filter()
    {
        await Open(new SampleRun(10).Run());
        await Hide("log");
        string before = await Selected.Locator(".number").InnerTextAsync();

        await _page.Keyboard.PressAsync("k");

        await Expect(Selected.Locator(".number")).Not.ToHaveTextAsync(before);
    }

    [Test]
    public async Task The_search_finds_the_heading_of_an_operation()
    {
        await Open(new SampleRun(10) { HasWrongAnswer = true }.Run(), "#e=2");

        await Search.FillAsync("from call to return");
        await Search.PressAsync("Enter");

        await Expect(_page.Locator(".side h2", new() { HasText = "From call to return" })).ToBeVisibleAsync();
    }

    [TestCase("id=\"run\">H4sI", "id=\"run\">AAAA", "is damaged")]
    [TestCase("id=\"run\">", "id=\"other\">", "is not a picture")]
    public async Task A_file_that_cannot_be_compared_gets_a_notice(string part, string replacement, string notice)
    {
        string path = await Open(new SampleRun(10).Run());
        string other = Path.Combine(_folder, "other.html");
        string text = await File.ReadAllTextAsync(path);
        await File.WriteAllTextAsync(other, text.Replace($" {part}", $" {replacement}", StringComparison.Ordinal));

        var chooser = await _page.RunAndWaitForFileChooserAsync(() => _page.GetByText("Compare…").ClickAsync());
        await chooser.SetFilesAsync(other);

        await Expect(Notice).ToContainTextAsync($"other.html {notice}");
    }

    [Test]
    public async Task An_event_number_of_six_digits_is_whole()
    {
        var result = new SampleRun(10).Run();
        var renumbered = result.Run.Trace.Select(happened => happened with { Id = happened.Id + 888_000, Cause = 0, Call = 0 });

        await Open(result with { Run = result.Run with { Trace = [.. renumbered] } });

        Assert.That(await Selected.Locator(".number").EvaluateAsync<int>("number => number.scrollWidth - number.clientWidth"), Is.Zero);
    }

    [Test]
    public async Task The_fault_that_a_failure_needs_names_its_server_as_the_page_does()
    {
        await Open(new SampleRun(10).Run(), passing: new PassingRun("server/2 is slow", new SampleRun(20).Run()));

        await Expect(_page.GetByText("It passes without this")).ToContainTextAsync("server 2 is slow");
    }

    private async Task Hide(string kind)
    {
        await _page.Locator(".tools summary").ClickAsync();
        await _page.GetByLabel(kind, new() { Exact = true }).UncheckAsync();
    }

    private async Task<string> Open(TrialResult result, string address = "", PassingRun? passing = null)
    {
        string path = Path.Combine(_folder, $"{TestContext.CurrentContext.Test.ID}.html");
        CheckedPicture.Write(new RunPage("Servers hear few rumors", result) { Passing = passing }, path);
        await _page.GotoAsync(new Uri(path).AbsoluteUri + address);
        await Expect(Selected).ToBeVisibleAsync();
        return path;
    }
}
