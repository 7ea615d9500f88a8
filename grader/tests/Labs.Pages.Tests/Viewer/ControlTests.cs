using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Tests the search, the menu, the wheel and the marks of a picture that fills half of a laptop's screen.</summary>
public sealed class ControlTests
{
    private readonly string _folder = Directory.CreateTempSubdirectory("labs-controls-").FullName;
    private IPage _page = null!;

    private string Picture => Path.Combine(_folder, "run.html");

    private ILocator Selected => _page.Locator(".row[aria-selected=true]");

    private ILocator Search => _page.GetByRole(AriaRole.Searchbox);

    [OneTimeSetUp]
    public async Task Draw()
    {
        _page = await Browser.NewPageAsync();
        await _page.SetViewportSizeAsync(683, 650);
        var result = new SampleRun(10) { IsCrowded = true }.Run();
        string operations = string.Concat(Enumerable.Repeat("one of many operations\n", 30));
        var failure = result.Run.Failure! with { Details = $"{operations}so it fails" };
        result = result with { Console = string.Join('\n', Enumerable.Repeat("one of many printed lines", 30)) };
        CheckedPicture.Write(new RunPage("Servers hear few rumors", result with { Run = result.Run with { Failure = failure } }), Picture);
    }

    [SetUp]
    public async Task Open()
    {
        await _page.GotoAsync(new Uri(Picture).AbsoluteUri);
        await Expect(Selected).ToBeVisibleAsync();
    }

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public void The_source_begins_with_the_ways_to_open_it() =>
        Assert.That(string.Concat(File.ReadLines(Picture).Take(10)), Does.Contain("in a browser").And.Contain("WSL").And.Contain("SSH"));

    [Test]
    public async Task The_search_goes_first_to_the_event_with_that_number([Values("3", "Event 40")] string text)
    {
        await Search.FillAsync(text);
        await Search.PressAsync("Enter");

        await Expect(Selected.Locator(".number")).ToHaveTextAsync(text.Split(' ')[^1]);
    }

    [Test]
    public async Task The_search_finds_each_row_by_all_that_it_shows([Values] bool isAtStart)
    {
        if (isAtStart)
            await _page.Locator(".list").EvaluateAsync("list => list.scrollTop = 0");
        await Expect(_page.Locator(isAtStart ? ".row.fold" : ".row .change").First).ToBeAttachedAsync();

        string[] missed = await Search.EvaluateAsync<string[]>("""
            search => [...document.querySelectorAll('.row')].flatMap(row => {
              const cells = row.matches('.fold') ? [row.lastChild] : [...row.children];
              const isOfNode = row.querySelector('.node')?.textContent;
              search.value = (isOfNode ? cells : cells.slice(-1)).map(cell => cell.textContent).join(' ');
              search.dispatchEvent(new Event('input'));
              return page.hits.some(hit => page.list.rowOf[hit] === Number(row.dataset.row)) ? [] : [search.value];
            })
            """);

        Assert.That(missed, Is.Empty);
    }

    [Test]
    public async Task Shift_and_Enter_search_backwards()
    {
        await Search.FillAsync("server 1 receive");

        await Search.PressAsync("Shift+Enter");
        await Expect(Selected).ToContainTextAsync("10 rumors were heard");
        await Search.PressAsync("Shift+Enter");
        await Expect(Selected).ToContainTextAsync("9 rumors were heard");
    }

    [Test]
    public async Task Escape_closes_the_menu_then_ends_the_search_and_only_then_drops_the_filter()
    {
        var server = _page.GetByLabel("server 2", new() { Exact = true });
        await Search.FillAsync("heard");
        await _page.GetByText("Filter").ClickAsync();
        await server.UncheckAsync();

        await _page.Keyboard.PressAsync("Escape");
        await Expect(server).ToBeHiddenAsync();
        await Expect(_page.GetByText("Filter")).ToBeFocusedAsync();
        await Expect(Search).ToHaveValueAsync("heard");
        await _page.Keyboard.PressAsync("Escape");
        await Expect(Search).ToBeEmptyAsync();
        await Expect(server).Not.ToBeCheckedAsync();
        await _page.Keyboard.PressAsync("Escape");
        await Expect(server).ToBeCheckedAsync();
    }

    [TestCase("ArrowDown", 1)]
    [TestCase("ArrowUp", -1)]
    public async Task A_filter_that_hides_the_selected_event_keeps_the_readers_place(string key, int direction)
    {
        await Search.FillAsync("server 1 receive");
        await Search.PressAsync("Shift+Enter");
        await Search.PressAsync("Shift+Enter");
        int before = await _page.EvaluateAsync<int>("page.selected");
        await _page.GetByText("Filter").ClickAsync();

        await _page.GetByLabel("receive", new() { Exact = true }).UncheckAsync();
        await Expect(Selected).ToHaveCountAsync(0);
        double scrolled = await _page.EvaluateAsync<double>("page.box.scrollTop");
        await _page.Locator(".list").PressAsync(key);

        Assert.That(scrolled, Is.Positive);
        Assert.That((await _page.EvaluateAsync<int>("page.selected") - before) * direction, Is.InRange(1, 3));
    }

    [Test]
    public async Task Among_the_related_events_each_shows_its_own_causes()
    {
        var causes = _page.Locator("h2:has-text('Why: the causes') + ol li");
        await Search.FillAsync("server 1 reply");
        await Search.PressAsync("Shift+Enter");
        await _page.Locator(".list").PressAsync("w");

        await _page.Keyboard.PressAsync("ArrowUp");
        var amongRelated = await causes.AllTextContentsAsync();
        await _page.Keyboard.PressAsync("w");
        await _page.EvaluateAsync("page.showDetails()");

        Assert.That(amongRelated, Is.Not.Empty.And.EqualTo(await causes.AllTextContentsAsync()));
    }

    [Test]
    public async Task The_menu_fits_the_window_and_a_click_outside_closes_it()
    {
        await _page.GetByText("Filter").ClickAsync();
        await Expect(_page.Locator(".filters")).ToBeInViewportAsync(new() { Ratio = 1 });

        await _page.Locator("h1").ClickAsync();

        await Expect(_page.Locator(".filters")).ToBeHiddenAsync();
    }

    [Test]
    public async Task The_wheel_zooms_by_its_distance_and_not_sideways()
    {
        Task<double> ZoomAfter(int count, string wheel) => _page.Locator(".overview canvas").EvaluateAsync<double>($$"""
            canvas => {
              for (let i = 0; i < {{count}}; i++) canvas.dispatchEvent(new WheelEvent('wheel', { clientX: 300, {{wheel}} }));
              return page.run.end / (page.overview.to - page.overview.from);
            }
            """);

        Assert.That(await ZoomAfter(50, "deltaY: -2"), Is.EqualTo(1.25).Within(0.01));
        Assert.That(await ZoomAfter(50, "deltaX: 9, deltaY: -1"), Is.EqualTo(1.25).Within(0.01));
        Assert.That(await ZoomAfter(1, "deltaY: 3, deltaMode: WheelEvent.DOM_DELTA_LINE"), Is.EqualTo(1).Within(0.01));
    }

    [Test]
    public async Task A_zoomed_overview_frames_only_the_time_of_the_visible_rows_until_Escape_ends_the_zoom()
    {
        for (int i = 0; i < 3; i++)
            await _page.Keyboard.PressAsync("+");

        // For each of two periods of the list, the ends of its frame as shares of the zoomed period.
        double[][] frames = await _page.EvaluateAsync<double[][]>("""
            () => [[-1, -0.5], [-1, 0.5]].map(shares => {
              const { overview } = page;
              const length = overview.to - overview.from;
              const [from, to] = shares.map(share => overview.from + share * length);
              let ends = [];
              overview.canvas.getContext('2d').strokeRect = (x, y, width) => ends = [x + 2, x + width - 2];
              overview.draw({ hits: [], from, to });
              return ends.map(x => (overview.secondsAt(x) - overview.from) / length);
            })
            """);
        await _page.Keyboard.PressAsync("Escape");

        Assert.That(frames[0], Is.Empty);
        Assert.That(frames[1], Is.EqualTo(new[] { 0, 0.5 }).Within(0.001));
        Assert.That(await _page.EvaluateAsync<bool>("page.overview.isZoomed"), Is.False);
    }

    [Test]
    public async Task Each_lane_has_the_number_of_its_term_wherever_the_list_is_scrolled()
    {
        string[] numbers = await _page.Locator(".lanes canvas").EvaluateAsync<string[]>("""
            canvas => [440, 441, 451, 461].map(top => {
              const pen = canvas.getContext('2d');
              let whole = '';
              pen.fillText = (text, x, y) => { if (y >= 5 && x >= 0 && x + pen.measureText(text).width <= canvas.width) whole += text; };
              page.box.scrollTop = top;
              page.draw();
              return whole;
            })
            """);

        Assert.That(numbers, Has.Length.EqualTo(4).And.All.EqualTo("11111"));
    }

    [Test]
    public async Task The_selected_row_and_a_switch_that_is_on_have_more_than_a_color()
    {
        var related = _page.GetByText("Only related events");
        await Expect(related).ToHaveCSSAsync("text-decoration-line", "none");

        await _page.Keyboard.PressAsync("w");

        await Expect(related).ToHaveCSSAsync("text-decoration-line", "underline");
        await Expect(Selected).ToHaveCSSAsync("outline-style", "solid");
    }

    [Test]
    public async Task The_keyboard_scrolls_a_long_paragraph()
    {
        var options = new AxeRunOptions { RunOnly = new RunOnlyOptions { Type = "rule", Values = ["scrollable-region-focusable"] } };
        Assert.That((await _page.RunAxe(options)).Violations, Is.Empty);
        var printed = _page.GetByText("one of many printed lines");

        await printed.PressAsync("ArrowDown");

        await Expect(printed).Not.ToHaveJSPropertyAsync("scrollTop", 0);
    }

    [Test]
    public async Task Long_details_show_their_conclusion_and_fold_their_middle()
    {
        var details = _page.Locator("h2:has-text('Details of the failure') + .text");

        Assert.That(await details.EvaluateAsync<bool>("text => text.scrollHeight <= text.clientHeight"), Is.True);
        Assert.That((await details.InnerTextAsync()).Split('\n'), Has.Length.LessThan(15).And.Member("so it fails"));
        await details.GetByText("more lines").ClickAsync();
        Assert.That((await details.InnerTextAsync()).Split('\n'), Has.Exactly(30).EqualTo("one of many operations"));
    }
}
