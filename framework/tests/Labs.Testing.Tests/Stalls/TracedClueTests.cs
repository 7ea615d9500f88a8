using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Tests the clues that compare several links, or that depend on clients, roles and views. The traces are written out.</summary>
public sealed class TracedClueTests
{
    private const int End = 10_000;

    private readonly List<TraceEvent> _events = [];

    [SetUp]
    public void BeginTrace() => _events.Clear();

    [Test]
    public void A_server_that_ignores_the_news_of_one_peer_explains_why_it_refuses_the_client()
    {
        Await("client/0");
        for (int at = 100; at < End; at += 1000)
        {
            Call(at, "client/0", "server/0", "Get", "Behind");
            for (int peer = 1; peer <= 3; peer++)
                Call(at + (10 * peer), "server/0", $"server/{peer}", "Pull", peer == 2 ? "News" : "Nothing");
        }

        Assert.That(
            Strongest(), Is.EqualTo("from 0.120 s on, only server/2 replies News to server/0, 10 times, but server/0 keeps sending Pull"));
    }

    [Test]
    public void The_caller_that_alone_gets_another_reply_stands_out()
    {
        Add(0, "tester", "expects");
        for (int at = 100; at < End; at += 1000)
        {
            for (int worker = 0; worker < 3; worker++)
                Call(at + (10 * worker), $"worker/{worker}", "boss/0", "Ask", worker == 1 ? "Task" : "Wait", isLost: worker == 1);
        }

        Assert.That(Strongest(), Is.EqualTo(
            "from 0.110 s on, boss/0 replies Task 10 times to worker/1, which gets none of these replies; other callers get Wait"));
    }

    [TestCase("Granted = true", "Granted = false")]
    [TestCase("Rejected = false", "Rejected = true")]
    [TestCase("Outcome = Yes", "Outcome = Stale")]
    public void A_refusal_is_a_reply_that_differs_from_those_that_led_to_progress(string good, string bad)
    {
        Add(102, "server/0", "call", "Lead()", cause: Call(100, "server/0", "server/1", "Vote", $"Voted {{ Term = 0, {good} }}"));
        Add(500, "tester", "expects");
        for (int term = 1; term < 10; term++)
            Call(term * 1000, "server/0", "server/1", "Vote", $"Voted {{ Term = {term}, {bad} }}");

        Assert.That(Strongest(), Is.EqualTo(
            $"from 1.000 s on, server/0 sends Vote 9 times to server/1, and always gets a reply like Voted(Term=1, {Short(bad)}); "
            + $"the replies that led to progress had {Short(good)}"));

        static string Short(string field) => field.Replace(" ", "", StringComparison.Ordinal);
    }

    [Test]
    public void The_usual_reply_to_a_heartbeat_is_not_a_refusal_whatever_it_says()
    {
        Add(102, "server/0", "call", "Apply()", cause: Call(100, "server/0", "server/1", "Beat", "Heard { Round = 0, Rejected = false }"));
        Add(500, "tester", "expects");
        for (int round = 1; round < 10; round++)
            Call(round * 1000, "server/0", "server/1", "Beat", $"Heard {{ Round = {round}, Rejected = false }}");

        Assert.That(Explain()!.Clues.Select(clue => clue.Text), Has.None.Contains("Heard"));
    }

    [Test]
    public void The_beginning_of_the_wait_is_not_a_clue()
    {
        Add(0, "tester", "expects");

        Assert.That(Explain(), Is.Null);
    }

    [Test]
    public void Rounds_that_never_achieve_anything_are_a_clue()
    {
        Add(0, "tester", "expects");
        for (int term = 1; term < 10; term++)
            Call(term * 1000, "server/0", "server/1", "Vote", $"Voted {{ Term = {term}, Granted = true }}");

        Assert.That(Strongest(), Is.EqualTo(
            "from 1.000 s on, server/0 sends Vote 9 times to server/1, and always gets a reply like Voted(Term=1, Granted=true)"));
    }

    [Test]
    public void The_server_that_refuses_all_others_and_never_tries_itself_is_named_without_a_line()
    {
        Add(102, "server/0", "call", "Lead()", cause: Call(100, "server/0", "server/1", "Vote", "Voted { Term = 0, Granted = true }"));
        Show(200, "server/0", new("log", "1:a 2:b", StateRole.Log));
        Show(200, "server/1", new("log", "1:a", StateRole.Log));
        Show(300, "server/1", new("role", "candidate", StateRole.Stands));
        Add(500, "tester", "expects");
        for (int term = 1; term < 10; term++)
            Call(term * 1000, $"server/{1 + (term % 2)}", "server/0", "Vote", $"Voted {{ Term = {term}, Granted = false }}");

        Assert.That(Explain()!.Clues[0], Has.Property("Source").Null.And.Property("Text").EqualTo(
            "from 1.001 s on, server/0 replies Granted=false 9 times to the Vote of server/1 and server/2, but never tries itself; "
            + "its log ends with 2:b, and that of server/1 with 1:a"));
    }

    [Test]
    public void A_late_reply_is_traced_to_the_call_that_held_it_up()
    {
        Await("client/0");
        var send = Add(100, "client/0", "send", "Get", peer: "server/0");
        Add(101, "server/0", "receive", "Get", send, "client/0");
        var answer = Call(101, "server/0", "server/1", "Tell", "Heard", milliseconds: 4000);
        Add(4101, "server/0", "reply", "Value", send, "client/0", answer);

        Assert.That(Strongest(), Is.EqualTo(
            "server/0 needs 4 s for the Get that it got from client/0 at 0.101 s: it waits 4 s for the reply to its Tell from server/1"));
    }

    [Test]
    public void The_reply_that_sent_a_client_to_an_unreachable_node_says_more_than_its_retries()
    {
        Await("client/0");
        Show(0, "client/0", new("cut off from", "view/0", StateRole.Cut));
        Call(100, "client/0", "server/0", "Get", "Refused");
        for (int at = 200; at < End; at += 1000)
            Call(at, "client/0", "view/0", "GetView", "View", isLost: true);

        Assert.That(Strongest(), Is.EqualTo(
            "at 0.102 s, client/0 gets Refused from server/0; then it keeps sending GetView to view/0, from which it is cut off"));
    }

    [TestCase(2500, true)]
    [TestCase(5000, false)]
    public void A_gap_in_regular_calls_is_a_clue_only_if_the_last_view_begins_in_it(int viewAt, bool isClue)
    {
        for (int at = 0; at < 2000; at += 100)
            Call(at, "server/0", "view/0", "Ping", "View");
        Call(2000, "server/0", "view/0", "Ping", "View", milliseconds: 1000);
        for (int at = 3100; at < End; at += 100)
            Call(at, "server/0", "view/0", "Ping", "View");
        Show(viewAt, "view/0", new("view", "2", StateRole.Epoch));
        Add(6000, "tester", "expects");

        const string Gap = "server/0 calls view/0 every 100 ms, but not after 2.000 s: it waits 1 s for the reply to its Ping from view/0. "
            + "Meanwhile, view/0 enters view 2, the last one of the run";
        Assert.That(Strongest(), isClue ? Is.EqualTo(Gap) : Does.Not.Contain("every"));
    }

    [TestCase("server/0", StateRole.Follows, "at 9.900 s, server/0 stops leading by itself")]
    [TestCase("server/1", StateRole.Stands, "at 9.900 s, server/1 begins an election although server/0 leads; it got its last Beat 899 ms earlier")]
    public void A_check_that_fails_at_once_opens_at_the_end_of_the_leadership(string node, StateRole role, string text)
    {
        Show(0, "server/0", new("role", "leader", StateRole.Leads));
        Call(9000, "server/0", "server/1", "Beat", "Heard");
        Show(9900, node, new("role", "other", role));

        Assert.That(Strongest(), Is.EqualTo(text));
    }

    [Test]
    public void If_all_servers_differ_the_last_change_is_the_clue()
    {
        Add(0, "tester", "expects");
        for (int server = 0; server < 3; server++)
        {
            Call(100 * server, "client/0", $"server/{server}", "Add", "Added");
            Show((100 * server) + 1, $"server/{server}", new("total", $"{server + 7}"));
        }

        Assert.That(
            Strongest(), Is.EqualTo("the servers differ in their total, which server/2 changed last, at 0.201 s: it has 9, but server/0 has 7"));
    }

    private void Await(string client)
    {
        Add(0, "tester", "expects");
        Add(0, client, "pending");
    }

    private void Show(int at, string node, StateValue value)
    {
        Add(at, node, "state");
        _events[^1] = _events[^1] with { State = [value], CutOff = value.Role == StateRole.Cut ? [value.Text] : null };
    }

    // Returns the event in which the call ends.
    private TraceEvent Call(int at, string caller, string target, string request, string reply, int milliseconds = 2, bool isLost = false)
    {
        var send = Add(at, caller, "send", request, peer: target);
        var receive = Add(at + 1, target, "receive", request, send, caller, send);
        var replied = Add(at + 1, target, "reply", reply, send, caller, receive);
        return Add(at + milliseconds, caller, isLost ? "timeout" : "answer", reply, send, target, replied);
    }

    private TraceEvent Add(
        int at, string node, string kind, string text = "", TraceEvent? call = null, string? peer = null, TraceEvent? cause = null)
    {
        _events.Add(new TraceEvent(at.Milliseconds(), node, kind, text)
        {
            Id = _events.Count + 1,
            Cause = cause?.Id ?? 0,
            Call = call?.Id ?? 0,
            Peer = peer,
            Value = text,
            Type = call?.Type ?? text,
            Content = text.Aggregate(0UL, (hash, letter) => unchecked((hash * 31) + letter)),
            Source = kind == "send" ? new("Server.cs", 1) : null,
        });
        return _events[^1];
    }

    private string Strongest() => Explain()!.Clues[0].Text;

    // A real trace is in the order of time, and numbers its events in that order.
    private Stall? Explain()
    {
        Add(End, "world", "failure");
        TraceEvent[] ordered = [.. _events.OrderBy(happened => happened.At)];
        var ids = ordered.Index().ToDictionary(pair => pair.Item.Id, pair => pair.Index + 1);
        var trace = ordered.Select(happened => happened with
        {
            Id = ids[happened.Id],
            Cause = ids.GetValueOrDefault(happened.Cause),
            Call = ids.GetValueOrDefault(happened.Call),
        });
        var run = new World(new WorldOptions { Seed = 1 }).Run(() => throw new FailureException(FailureKind.Liveness, "no progress"));
        return Stall.In(run with { Trace = [.. trace] });
    }
}
