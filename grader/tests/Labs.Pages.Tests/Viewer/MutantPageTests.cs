using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.Playwright;
using NUnit.Framework;
using static Microsoft.Playwright.Assertions;

namespace Labs.Pages.Tests;

/// <summary>Opens the pictures of real failures, and compares what their links and headings say with what they lead to.</summary>
public sealed class MutantPageTests
{
    private static readonly LabCatalog Catalog = new(Installation.Folder);

    private readonly string _folder = Directory.CreateTempSubdirectory("labs-mutants-").FullName;
    private IPage _page = null!;
    private Picture _secondVote = null!;

    private ILocator Selected => _page.Locator(".row[aria-selected=true]");

    [OneTimeSetUp]
    public async Task OpenWindow()
    {
        _page = await Browser.NewPageAsync();
        _secondVote = Draw("raft", "vote-not-saved", "A_server_that_crashes_around_its_vote_votes_once", 0x5f65360fc5f14384);
    }

    [OneTimeTearDown]
    public async Task Close()
    {
        await _page.CloseAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task A_check_of_two_puts_is_broken_by_one_of_them_and_follows_both()
    {
        await Open(Draw("kv-server", "equal-puts-sent-as-one", "Calls_of_one_clerk_can_overlap", 0xaab38f3629c4773c));

        await Expect(_page.Locator("h2:has(+ .chain)", new() { HasNotText = "Why" }).Filter(new() { HasNotText = "Effects" }))
            .ToHaveTextAsync([new Regex("^From call to return: client 0 puts"), new Regex("^From call to return: client 0 puts")]);
        await _page.Keyboard.PressAsync("k");
        await _page.Locator("header button", new() { HasText = "broken by" }).ClickAsync();
        await Expect(Selected).ToContainTextAsync("puts \"equal\" in \"0.equal\" with version 0, and is told Ok");
    }

    [Test]
    public async Task The_return_of_an_operation_quotes_no_line_of_the_next_one()
    {
        var picture = Draw("kv-server", "equal-puts-sent-as-one", "Calls_of_one_clerk_can_overlap", 0xaab38f3629c4773c);
        await Open(picture);

        // The scenario begins its next operation at the instant of each of these returns.
        foreach (var returned in picture.Trace.Where(one => one.Event == EventKind.Return).SkipLast(2).TakeLast(4))
        {
            await Select(returned.Id);
            await Expect(_page.Locator(".side h2 .place")).ToHaveCountAsync(0);
        }
    }

    [Test]
    public async Task Why_has_the_crash_and_the_restart_of_the_voter_and_is_sorted()
    {
        var own = _secondVote.Trace.Where(one => one.Node == "raft/0").ToList();
        var vote = own.Last(one => one is { Event: EventKind.Receive, Type: "RequestVote" });
        var faults = new[] { EventKind.Crash, EventKind.Start }.Select(kind => own.Last(one => one.Event == kind && one.Id < vote.Id).Id);
        await Open(_secondVote);

        await Select(vote.Id);

        var entries = _page.Locator("h2:has-text('latest first') + .chain li button");
        int[] numbers = [.. (await entries.Locator("small").AllTextContentsAsync()).Select(text => int.Parse(text, null))];
        Assert.That(numbers, Is.Ordered.Descending.And.Unique.And.SupersetOf(faults));
        foreach (var (place, number) in numbers.Index())
        {
            await Select(vote.Id);
            await entries.Nth(place).ClickAsync();
            await Expect(Selected.Locator(".number")).ToHaveTextAsync($"{number}");
        }
    }

    [Test]
    public async Task Each_change_of_a_field_links_to_a_line_that_assigns_it([Values("_votedFor", "_currentTerm")] string field)
    {
        await Open(_secondVote);
        List<string> places = [];

        foreach (var cell in await _page.Locator($".tree tr:has(th:text-is('{field}')) td button").AllAsync())
        {
            await cell.ClickAsync();
            places.AddRange(await _page.Locator(".steps .place").AllTextContentsAsync());
        }

        Assert.That(places.Select(_secondVote.TextOfLine), Is.Not.Empty.And.All.Match($@"{field}\b[^;]*(=|\+\+)"));
    }

    [Test]
    public async Task The_search_finds_each_value_of_the_fields_and_each_text_of_the_timeline()
    {
        await Open(_secondVote);

        string[] missed = await _page.GetByRole(AriaRole.Searchbox).EvaluateAsync<string[]>("""
            search => [...document.querySelectorAll('.tree td button, .evidence button, .evidence code')]
              .map(part => (part.matches('.evidence button') ? part.querySelector('small + b').nextSibling : part.lastChild).textContent)
              .filter(text => {
                search.value = text;
                search.dispatchEvent(new Event('input'));
                return text !== '–' && !page.hits.length;
              })
            """);

        Assert.That(missed, Is.Empty);
    }

    [Test]
    public async Task The_search_finds_each_change_of_a_field_by_the_displayed_name()
    {
        await Open(_secondVote);

        // The list of a value's changes shows names with and without their outer levels.
        string[] missed = await _page.GetByRole(AriaRole.Searchbox).EvaluateAsync<string[]>("""
            search => {
              const { history } = page.tree;
              const changes = [...history.byEvent].flatMap(([event, ofEvent]) => ofEvent.map(({ path }) => ({ event, path })));
              const named = changes.flatMap(({ event, path }) =>
                history.ancestryOf(path).map((_, levels) => ({ event, name: history.longNameOf(path, levels) })));
              return [...Map.groupBy(named, ({ name }) => name)].filter(([name, ofName]) => {
                search.value = name;
                search.dispatchEvent(new Event('input'));
                return ofName.some(({ event }) => !page.hits.includes(event));
              }).map(([name]) => name);
            }
            """);

        Assert.That(missed, Is.Empty);
    }

    [Test]
    public async Task A_search_for_a_closed_value_leads_to_an_event_at_which_a_server_has_it()
    {
        await Open(_secondVote);
        string value = await _page.Locator(".tree td button", new() { HasText = "{" }).First
            .EvaluateAsync<string>("cell => cell.lastChild.textContent");

        await _page.GetByRole(AriaRole.Searchbox).FillAsync(value);
        await _page.GetByRole(AriaRole.Searchbox).PressAsync("Enter");

        await Expect(_page.Locator(".tree tr:has(.found) .changed").First).ToContainTextAsync(value);
    }

    [Test]
    [Category("Long")]
    public async Task Transactions_have_the_names_and_the_lanes_of_the_reason()
    {
        await Open(Draw("shard-kv", "any-lock-is-released", "A_paused_client_learns_the_decision", 1));

        var definitions = _page.Locator(".side .text", new() { HasText = "T1 = " });
        await Expect(definitions).ToBeInViewportAsync();
        string text = await definitions.InnerTextAsync();
        var defined = Regex.Matches(text, @"(?<name>T\d) = (?<client>client \d+)", RegexOptions.None, TimeSpan.FromMinutes(1));
        Assert.That(defined, Has.Count.GreaterThan(1));
        foreach (var (name, client) in defined.Select(match => (match.Groups["name"].Value, match.Groups["client"].Value)))
        {
            await Expect(_page.Locator($"h2:has-text('{name}:') + .chain li b").First).ToHaveTextAsync(client);
            await Expect(_page.Locator($".heads span[title='{client}']")).ToBeVisibleAsync();
        }
    }

    [Test]
    public async Task A_wrong_result_is_not_blamed_on_a_later_result_of_the_same_call()
    {
        await Open(Draw("eventual", "deletion-removes-the-key", "A_deleted_key_stays_deleted", 0xcad9670321bc261d));

        await Expect(_page.Locator(".evidence li", new() { HasText = "Find returns" })).Not.ToHaveCountAsync(0);
        await Expect(_page.Locator(".evidence .lead", new() { HasText = "Put" })).ToHaveCountAsync(0);
        await _page.Locator("header button", new() { HasText = "broken by" }).ClickAsync();
        await Expect(Selected).ToContainTextAsync("nothing, stamp 0");
    }

    [Test]
    public async Task A_row_without_an_event_selects_one_of_its_own_server_and_says_so()
    {
        await Open(Draw("paxos", "kv-doubles-executed", "A_request_that_waits_at_every_server_is_executed_once", 0x2a0c46de953a2503));
        var row = _page.Locator(".evidence li", new() { HasText = "1.588 s server 0" });

        await row.GetByRole(AriaRole.Button).ClickAsync();

        await Expect(Selected.Locator(".node")).ToHaveTextAsync("server 0");
        await Expect(row).ToContainTextAsync("no event of its own");
    }

    [Test]
    public async Task A_change_of_a_collection_links_to_each_line_that_wrote_it()
    {
        await Open(_secondVote);

        await _page.EvaluateAsync("""
            () => {
              const { tree } = window.page;
              const changes = [...tree.history.byEvent.values()].flat();
              const { step, path } = changes.find(change => /_votes\[\d\]$/.test(tree.history.longNameOf(change.path)));
              tree.picked = { node: tree.history.columns.node[step], path };
              window.page.showDetails();
            }
            """);

        var places = await _page.Locator(".steps > li").Last.Locator(".place").AllInnerTextsAsync();
        var lines = places.Select(_secondVote.TextOfLine);
        Assert.That(lines, Has.Exactly(2).Items.And.One.Contains("_votes.Clear").And.One.Contains("_votes.Add"));
    }

    [Test]
    public async Task The_search_finds_the_source_lines_of_the_timeline()
    {
        await Open(_secondVote);
        var row = _page.Locator(".evidence li:has(.place)").First;

        await _page.GetByRole(AriaRole.Searchbox).FillAsync(Path.GetFileName(await row.Locator(".place").First.InnerTextAsync()));
        await _page.GetByRole(AriaRole.Searchbox).PressAsync("Enter");

        await Expect(row).ToHaveAttributeAsync("aria-current", "true");
    }

    private async Task Open(Picture picture)
    {
        await _page.GotoAsync(new Uri(picture.File).AbsoluteUri);
        await Expect(Selected).ToBeVisibleAsync();
    }

    private async Task Select(int number)
    {
        await _page.EvaluateAsync($"location.hash = '#e={number}'");
        await Expect(Selected.Locator(".number")).ToHaveTextAsync($"{number}");
    }

    private Picture Draw(string lab, string name, string scenario, ulong seed)
    {
        var suite = Catalog.LoadSuite(lab);
        var mutant = MutantBank.Open(Catalog, Catalog.LabOf(lab)).ReadMutants().Single(one => one.Name == name);
        var subject = new MutantCompiler(suite, Catalog, checksBans: false).Load(mutant);
        var result = TrialRunner.Run(suite.Suite.Find(scenario)!, subject, seed, new TrialOptions { KeepTrace = true, KeepFields = true });
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Failed));
        string path = Path.Combine(_folder, $"{name}.html");
        CheckedPicture.Write(new RunPage(scenario, result), path);
        return new Picture(path, mutant, result.Run.Trace);
    }

    private sealed record Picture(string File, Mutant Mutant, IReadOnlyList<TraceEvent> Trace)
    {
        public string TextOfLine(string place)
        {
            string[] parts = Path.GetFileName(place).Split(':');
            return Mutant.Files.Single(file => Path.GetFileName(file.Path) == parts[0]).Text().Split('\n')[int.Parse(parts[1], null) - 1];
        }
    }
}
