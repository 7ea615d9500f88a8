using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks in generated code that the line that acted is among those that a report, a picture or <c>--field</c> names, or
/// that none is named.</summary>
[Category("Thorough")]
public sealed partial class TaggedLineTests
{
    // To try other servers, change these two numbers. The test prints its counts.
    private const int FirstSeed = 1;
    private const int SeedCount = 2;

    private static readonly AmountRule EmptyDisk = Rule.AtMost("empty", "A", "A server saves at most {} bytes.", 1);

    // In the first server, only a loop writes a field, and another field of its type is replaced in the same step. In the second, a value
    // passes through a copy by 'with', and is then read into a new object.
    [TestCase(1065)]
    [TestCase(5014)]
    public void A_server_that_has_revealed_a_bug_gets_true_lines(int seed) =>
        Assert.That(ClaimsOf(seed).Where(claim => claim.IsWrong).Select(claim => claim.Text), Is.Empty);

    [Test]
    public void After_each_kind_of_wait_a_stored_reply_has_the_line_that_returns_it_and_a_new_one_the_line_that_made_it()
    {
        var replies = ClaimsOf(FirstSeed, triesEachWait: true).Where(claim => claim.Kind == "reply").ToList();

        Assert.That(replies, Has.Count.EqualTo(TaggedServer.HandlerCount));
        Assert.That(replies.Where(claim => claim.IsWrong || claim.Named.Length == 0).Select(claim => claim.Text), Is.Empty);
    }

    [Test]
    public void The_line_that_acted_is_among_the_named_ones()
    {
        var claims = Enumerable.Range(FirstSeed, SeedCount).SelectMany(seed => ClaimsOf(seed)).ToList();

        using var scope = Assert.EnterMultipleScope();
        Assert.That(claims.Where(claim => claim.IsWrong).Select(claim => claim.Text), Is.Empty);
        foreach (string kind in (string[])["change", "reply", "save", "--field", "row of a change", "row of a reply", "row of a save"])
        {
            var ofKind = claims.FindAll(claim => claim.Kind == kind);
            var (absent, wrong) = (ofKind.Count(claim => claim.Named.Length == 0), ofKind.Count(claim => claim.IsWrong));
            int single = ofKind.Count(claim => claim is { IsWrong: false, Named.Length: 1 });
            TestContext.Out.WriteLine($"{kind}: {ofKind.Count - absent - wrong} right ({single} alone), {absent} absent, {wrong} wrong");
            Assert.That(ofKind, Has.Count.AtLeast(SeedCount * TaggedServer.HandlerCount / 4), kind);
            Assert.That(absent, Is.AtMost(ofKind.Count / 10), $"{kind} without a line");
        }
    }

    private static IEnumerable<Claim> ClaimsOf(int seed, bool triesEachWait = false)
    {
        var server = new TaggedServer(seed, triesEachWait);
        var level = seed % 2 == 0 ? OptimizationLevel.Debug : OptimizationLevel.Release;
        var subject = Subject.Load([Submissions.Compile("Labs.Toy", level, [server.Source])]);
        for (int handler = 0; handler < TaggedServer.HandlerCount; handler++)
        {
            var result = Run(subject, handler, isAtOneInstant: handler % 2 == 0, waits: server.Waiting.Contains(handler));
            var picture = CheckedPicture.DataIn(CheckedPicture.HtmlOf(new RunPage("Any", result)));
            var report = FailureReport.Of(FieldLab.Scenario, result) with { TextOf = place => server.TextOf(place.Line) };
            // An ordinary report leaves out a line that an earlier row has named.
            string rows = string.Join('\n', new ReportLayout(report) { IsVerbose = true }.Timeline());
            var events = EventsIn(picture).ToList();
            var save = events.Find(one => one.Kind == "save");
            foreach (var shown in ChangesIn(picture).Concat(events).Concat(RowsIn(rows, save)).Concat(ListedIn(result.Run, handler)))
            {
                if (Judge(shown, server, handler) is { } claim)
                    yield return claim with { Text = $"seed {seed}, handler {handler}: {claim.Text}" };
            }
        }
    }

    // Returns null if nothing tells which line has acted.
    private static Claim? Judge(Shown shown, TaggedServer server, int handler)
    {
        bool isStored = shown.Kind.EndsWith("reply", StringComparison.Ordinal) && server.StoredReplyLines.ContainsKey(handler);
        int[] acting = [.. shown.NewTags.Select(tag => isStored ? server.StoredReplyLines[handler] : Number(tag[4..])).Distinct()];
        if (acting.Length == 0)
            return null;
        bool isAlone = server.OnlyWriters.ContainsKey(FieldName().Match(shown.Text).Value);
        bool isRight = acting.All(shown.Lines.Contains) && (!isAlone || shown.Lines.Length == 1);
        string text = $"{shown.Text}\nis made by\n{Quote(acting)}\nbut names\n{Quote(shown.Lines)}";
        return new Claim(shown.Kind, shown.Lines, IsWrong: shown.Lines.Length > 0 && !isRight, text);

        string Quote(int[] lines) => string.Join('\n', lines.Select(line => $"  {line}: {server.TextOf(line)}"));
    }

    // A tag counts only in the step in which it first appears, because later steps merely move it.
    private static IEnumerable<Shown> ChangesIn(JsonObject picture)
    {
        var fields = picture["fields"]!;
        var (parents, names, paths) = (Column(fields, "parent"), Column(fields, "name"), Column(fields, "path"));
        var (values, sourceCounts, sources) = (Column(fields, "value"), Column(fields, "sourceCount"), Column(fields, "source"));
        HashSet<string> older = [];
        int next = 0, nextSource = 0;
        foreach (int count in Column(fields, "count"))
        {
            List<string> tags = [];
            for (int end = next + count; next < end; nextSource += sourceCounts[next++])
            {
                string text = $"{NameOf(paths[next])} = {(values[next] < 0 ? "" : TextIn(picture, values[next]))}";
                int[] lines = [.. sources[nextSource..(nextSource + sourceCounts[next])].Select(source => LineIn(picture, source))];
                tags.AddRange(TagsIn(text));
                yield return new Shown("change", text, [.. TagsIn(text).Except(older)], lines);
            }

            older.UnionWith(tags);
        }

        string NameOf(int path) => path < 0 ? "" : $"{NameOf(parents[path])}.{TextIn(picture, names[path])}";
    }

    private static IEnumerable<Shown> EventsIn(JsonObject picture) =>
        from happened in Column(picture, "kind").Zip(Column(picture, "text"), Column(picture, "source"))
        let kind = TextIn(picture, happened.First)
        let text = TextIn(picture, happened.Second)
        where kind is "reply" or "save"
        select new Shown(kind, text, [.. TagsIn(text)], happened.Third == 0 ? [] : [LineIn(picture, happened.Third)]);

    // A handler writes its fields in one step, so all tags in their new values are new.
    private static IEnumerable<Shown> ListedIn(RunResult run, int handler)
    {
        var listing = new FieldListing(run);
        return
            from name in listing.Names
            where name.StartsWith($"_f{handler}x", StringComparison.Ordinal)
            from change in listing.ChangesOf(name)
            let lines = ListedLine().Matches(change.Text).Select(place => Number(place.Groups["line"].Value))
            select new Shown("--field", change.Text, [.. TagsIn(change.Text)], [.. lines]);
    }

    // The lines below a row belong to its first listed change, if it has one.
    private static IEnumerable<Shown> RowsIn(string timeline, Shown? save)
    {
        foreach (string row in RowStart().Split(timeline).Skip(1))
        {
            int[] lines = [.. NamedLine().Matches(row).Select(place => Number(place.Groups["line"].Value))];
            string head = row.Split('\n')[0];
            if (FirstChange().Match(row) is { Success: true } change)
            {
                string[] tags = [.. TagsIn(change.Groups["after"].Value).Except(TagsIn(change.Groups["before"].Value))];
                yield return new Shown("row of a change", change.Value.Trim(), tags, lines);
            }
            else if (head.Contains("  answers ", StringComparison.Ordinal))
            {
                yield return new Shown("row of a reply", head, [.. TagsIn(head)], lines);
            }
            else if (head.Contains("  goes over the limit ", StringComparison.Ordinal))
            {
                yield return new Shown("row of a save", head, save!.NewTags, lines);
            }
        }
    }

    // A client has the server store its replies, and then calls the handler, whose answer the test rejects.
    private static TrialResult Run(Subject subject, int handler, bool isAtOneInstant, bool waits) => FieldLab.Run(subject, async trial =>
    {
        var world = trial.World;
        var server = world.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
        var clients = world.AddClients("client", 2, (node, _) => trial.Subject.Create<IToy>(node));
        await world.Tester.Delay(1.Milliseconds());
        if (isAtOneInstant)
            server.Pause();
        _ = CallAsync(clients[1], "StoreAsync");
        await world.Tester.Delay(10.Milliseconds());
        var get = new OperationDetail { Kind = "Get", Value = "" };
        int began = world.NoteOperation(new TraceEvent(world.Now, clients[0].Address, "invoke", "asks") { Type = "k", Operation = get });
        var call = CallAsync(clients[0], $"Step{handler}Async");
        await world.Tester.Delay(10.Milliseconds());
        if (isAtOneInstant)
            server.Resume();
        if (waits)
        {
            await world.Tester.Delay(10.Milliseconds());
            _ = CallAsync(clients[1], "ReleaseAsync");
        }

        await call;
        var told = new TraceEvent(world.Now, clients[0].Address, "return", "is told") { Type = "k", Call = began, Operation = get };
        world.NoteOperation(told with { Kind = "conflict", Cause = world.NoteOperation(told) });
        // A broken limit on the disk gives the save a row.
        if (server.PersistedSize > 0)
            Assert.Throws<FailureException>(() => EmptyDisk.CheckDisk(server, (state, _) => state, "bytes of saved state"));
        world.Fail(FailureKind.Safety, "it went wrong");
    });

    private static Task CallAsync(SimulatedNode client, string method) =>
        client.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod(method)!.Invoke(toy, [])!);

    private static int[] Column(JsonNode table, string name) => [.. table[name]!.AsArray().Select(number => (int)number!)];

    private static string TextIn(JsonObject picture, int number) => (string)picture["texts"]![number]!;

    private static int LineIn(JsonObject picture, int source) => (int)picture["code"]![source - 1]!["line"]!;

    private static IEnumerable<string> TagsIn(string text) => Tag().Matches(text).Select(tag => tag.Value);

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\b\d{8}\b")]
    private static partial Regex Tag();

    [GeneratedRegex(@"_f\d+x\d")]
    private static partial Regex FieldName();

    [GeneratedRegex(@"^[ >] +\d+\.\d{3} s ", RegexOptions.Multiline)]
    private static partial Regex RowStart();

    [GeneratedRegex(@"^ +(?:or )?Subject\.cs:(?<line>\d+)$", RegexOptions.Multiline)]
    private static partial Regex NamedLine();

    [GeneratedRegex(@"Subject\.cs:(?<line>\d+)")]
    private static partial Regex ListedLine();

    [GeneratedRegex(@"^ +(?:_\S+: (?<before>[^;\n]*) -> |adds |removes (?<before>[^;\n]*))(?<after>[^;\n]*)", RegexOptions.Multiline)]
    private static partial Regex FirstChange();

    // A value as a student sees it, with the tags that are new in it, and the lines that are named for it.
    private sealed record Shown(string Kind, string Text, string[] NewTags, int[] Lines);

    private sealed record Claim(string Kind, int[] Named, bool IsWrong, string Text);
}
