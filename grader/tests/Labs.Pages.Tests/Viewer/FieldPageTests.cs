using Deque.AxeCore.Playwright;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the student's fields in a picture of thirty servers, in which server 7 stores a key and then overwrites it.</summary>
public sealed class FieldPageTests
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    private readonly string _folder = Directory.CreateTempSubdirectory("labs-fields-").FullName;
    private IPage _page = null!;

    private string Picture => Path.Combine(_folder, "run.html");

    [OneTimeSetUp]
    public async Task Draw()
    {
        _page = await Browser.NewPageAsync();
        CheckedPicture.Write(new RunPage("A key stays", Sample()), Picture);
    }

    [SetUp]
    public async Task Open()
    {
        await _page.SetViewportSizeAsync(1440, 900);
        await _page.GotoAsync(new Uri(Picture).AbsoluteUri);
        await Expect(_page.Locator(".tree")).ToContainTextAsync("_table");
    }

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    [Category("Long")]
    public async Task A_click_on_a_value_lists_its_changes_and_each_leads_to_its_event()
    {
        await _page.Locator(".tree td button", new() { HasText = "1 item" }).ClickAsync();
        var latest = _page.Locator(".steps li").First;
        await Expect(latest).ToContainTextAsync($"[\"apple\"] 1 → {Hostile}");
        await Expect(latest).ToContainTextAsync("Store.cs:12");

        await latest.Locator("button").ClickAsync();

        await Expect(_page.Locator(".row[aria-selected=true]")).ToContainTextAsync("second");
        await Expect(_page.Locator(".tree .changed")).ToHaveTextAsync($"1{Hostile}");
        await Expect(_page.Locator("img")).ToHaveCountAsync(0);
        Assert.That((await _page.RunAxe()).Violations.Select(violation => violation.Id), Is.Empty);
    }

    [Test]
    public async Task A_search_for_a_key_finds_its_entry_and_its_changes(
        [Values("apple", "_table[\"apple\"]", "Store._table[\"apple\"]")] string name)
    {
        await _page.GetByRole(AriaRole.Searchbox).FillAsync(name);

        await Expect(_page.Locator(".tree .found")).ToHaveTextAsync("[\"apple\"]");
        await Expect(_page.GetByRole(AriaRole.Status)).ToHaveTextAsync("2 found");
    }

    [Test]
    public async Task Of_many_nodes_only_a_few_have_a_lane_at_first()
    {
        await Expect(_page.Locator(".heads span")).ToHaveCountAsync(6);
        await Expect(_page.Locator(".heads span").Last).ToHaveTextAsync("server 7");

        await _page.GetByText("Show all 30 nodes").ClickAsync();

        await Expect(_page.Locator(".heads span")).ToHaveCountAsync(30);
    }

    // These are half of a laptop's screen, all of it at 200 % and at 125 %, and half of it at 200 %.
    [TestCase(683, 650)]
    [TestCase(683, 325)]
    [TestCase(1093, 520)]
    [TestCase(341, 325)]
    public async Task A_small_window_shows_eight_events_and_the_selected_one(int width, int height)
    {
        await _page.GetByText("Show all 30 nodes").ClickAsync();

        await _page.SetViewportSizeAsync(width, height);
        await ExpectEightEvents();
        for (int i = 0; i < 9; i++)
            await _page.Keyboard.PressAsync("ArrowUp");
        await ExpectEightEvents();
        await _page.GotoAsync(new Uri(Picture).AbsoluteUri);
        await ExpectEightEvents();
    }

    [Test]
    public async Task The_focus_stays_on_a_value_when_another_event_is_selected()
    {
        var value = _page.Locator(".tree td button", new() { HasText = "1 item" });

        await value.PressAsync("ArrowUp");

        await Expect(_page.Locator(".tree .changed")).ToHaveCSSAsync("outline-style", "dashed");
        await Expect(value).ToBeFocusedAsync();
    }

    private async Task ExpectEightEvents()
    {
        await Expect(_page.Locator(".row[aria-selected=true]")).ToBeInViewportAsync(new() { Ratio = 0.9f });
        int whole = await _page.Locator(".row").EvaluateAllAsync<int>("""
            rows => rows.filter(row => {
              const { top, bottom } = row.getBoundingClientRect();
              return [top + 2, bottom - 2].every(y => row.contains(document.elementFromPoint(20, y)));
            }).length
            """);
        Assert.That(whole, Is.AtLeast(8));
    }

    private static TrialResult Sample()
    {
        var at = TimeSpan.FromSeconds(1);
        TraceEvent[] events =
        [
            .. Enumerable.Range(0, 30).Select(id => TraceEvent.Of(TimeSpan.Zero, $"server/{id}", EventKind.Start, "") with { Id = id + 1 }),
            TraceEvent.Of(at, "server/7", EventKind.Log, "first") with { Id = 31 },
            TraceEvent.Of(at, "server/7", EventKind.Log, "second") with { Id = 32 },
            TraceEvent.Of(at, "world", EventKind.Failure, "it is wrong") with { Id = 33, Cause = 32 },
        ];
        FieldPath[] paths = [new(-1, "Store"), new(0, "_table"), new(1, "[\"apple\"]"), new(0, "_heard") { IsTime = true }];
        FieldStep[] steps =
        [
            .. events[..30].Select(start => Step(start, new() { [0] = "Store", [1] = "empty", [3] = "0" })),
            Step(events[30], new() { [1] = "1 item", [2] = "1" }),
            Step(events[31], new() { [2] = Hostile, [3] = "time 1.000 s" }) with
            {
                Source = new SourceLine("Store.cs", 30),
                Lines = new Dictionary<int, IReadOnlyList<SourceLine>> { [2] = [new("Store.cs", 12)] },
            },
        ];
        var run = new RunResult(new Failure(FailureKind.Safety, "it is wrong", at), null, at, 0, 0, 0, 0, [], events);
        return new TrialResult(1, Verdict.Failed, run with { Fields = new FieldLog(paths, steps) });
    }

    private static FieldStep Step(TraceEvent happened, Dictionary<int, string?> changes) =>
        new(happened.Node, happened.At, changes) { Event = happened.Id, IsOfEvent = true, Incarnation = 1 };
}
