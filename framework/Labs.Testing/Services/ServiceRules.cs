namespace Labs.Testing;

/// <summary>Writes the requirements that a student's service must meet, as sentences for the lab's README and for failure
/// reports.</summary>
/// <remarks>
/// <para>A lab's author only gives settings, such as "3 servers, of which 1 may be unavailable, and 15 s for an operation". From these,
/// this class makes a <see cref="Rule"/> such as "An operation also returns within 15 s if up to 1 of 3 servers stay away, whichever they
/// are." One rule demands correct answers (linearizability). The other four are time limits under different conditions.</para>
/// <para>This class only states the rules, and <see cref="ServiceSearch"/> tests them. When you change a rule:</para>
/// <list type="bullet">
/// <item>Its sentence is a promise to students, so it must match what is really tested.</item>
/// <item>Its hints are shared by all services, so they must not assume a particular protocol.</item>
/// <item>Keep its id, such as <c>bad-links</c>, because a course's <c>lab.json</c> can refer to it.</item>
/// <item>Update the READMEs with <c>labs rules --write</c>, and run <c>ServiceRuleTests</c> and <c>ServiceTests</c>.</item>
/// </list>
/// </remarks>
internal sealed class ServiceRules
{
    // The name of the table in the README that lists these rules.
    private const string Table = "service";

    // "Clerk" is the labs' word for the client library that the student writes.
    private const string WrongAnswerHints = """
        No order of the operations explains all answers. The picture shows the longest legal order, and the answer that doesn't fit.

        <details>
        <summary>Hints: what to look for</summary>

        - **An effect is missing.** Does a client get its answer before the change is saved, or before enough servers have it?
        - **An effect shows twice.** A clerk sends a request again if it gets no reply, and the network can duplicate one. How does a server
          recognize a request that it has executed, also after a crash, and if another server has executed it?
        - **An answer is old.** Can a server answer although the others have gone on without it?
        - **An answer belongs to another request.** A reply can arrive after its caller has given up.
        - Everything can change during an `await`. Does your code check again afterwards?

        </details>
        """;

    // The "10 s" must match Peer.DefaultTimeout. It is the same in all labs, and doesn't depend on service.Timeout.
    private const string NoAnswerHints = """
        An operation did not return in time, although the service had all that it needs.

        <details>
        <summary>Hints: what to look for</summary>

        - A call returns `null` if no reply came. Does the caller try again, and does it try another server?
        - A call without a timeout waits for 10 s. Does one silent server hold up the calls to the others?
        - Does your code wait for all servers where some are enough?
        - Does a server that was away get what it has missed, even if no new operation comes?

        </details>
        """;

    public ServiceRules(ServiceDeclaration service)
    {
        // ProgressLimit is the author's time limit for one operation.
        var limit = service.ProgressLimit;
        // A rule takes its lab's name from the path of a source file. Pass service.Path, the lab's declaration, or this file would be used.
        Linearizable = WithWrongAnswerHints(Rule.Safety(
            id: "linearizable",
            Table,
            "Under any faults, each operation takes effect once, at an instant between its call and its return, and has the result that "
            + "the contract states.",
            path: service.Path));

        // Within replaces "{}" with the time limit; an interpolated string must spell it "{{}}". The second sentence tells students how
        // large a stress test can get. A "text" is a string argument, and 100,000 must match LargeSteps.LettersMax.
        AnswerWithoutFaults = Within(
            "answer",
            "While nothing is wrong, an operation returns within {}, unless the contract lets it wait. "
            + "A text can be any string of up to 100,000 letters, and a trial can have thousands of operations.",
            limit);

        // FaultText.Describe lists the allowed faults, in sentences that each end with a space.
        AfterFaults = Within(
            "after-faults", $"{FaultText.Describe(service)}Once all faults have ended, an operation returns within {{}}.", limit);

        // A server is "away" while it is crashed, paused or cut off. MayBeAway(size) is a count: how many servers the service must be able
        // to do without. Each tested number of servers for which it is positive gets a phrase such as "1 of 3".
        var awayPhrases = service.GroupSizes.Distinct().Order().Where(size => service.MayBeAway(size) > 0)
            .Select(size => $"{MostAway(service, size)} of {size}").ToList();
        ServersAway = Within(
            "servers-away",
            $"An operation also returns within {{}} if up to {TraceText.List(awayPhrases, "or")} servers stay away, whichever they are.{ConditionsOfAbsence(service)}",
            limit);

        // Timeout is the time after which a typical solution gives up on a call. A round trip over a slow link must stay well below it.
        SlowMessageDelay = service.Timeout / 10;
        // "Half" must match SearchEndings.LossPercentMax. The factor 4 is a heuristic: a larger one leaves more time for retries, but lets
        // slower solutions pass.
        BadLinks = Within(
            "bad-links",
            $"An operation returns within {{}}, even if the messages of one server keep taking {TraceText.Seconds(SlowMessageDelay)}, or up to half of them are lost.",
            4 * limit) with
        {
            IsAdvice = true,
        };
        HasBadLinks = service.Servers.Faults.HasFlag(Harm.Lose | Harm.Hold) && service.Clients.Faults.HasFlag(Harm.Lose | Harm.Hold);

        List<Rule?> rules =
        [
            Linearizable,
            AnswerWithoutFaults,
            service.Faults == Harm.None ? null : AfterFaults,
            awayPhrases.Count == 0 ? null : ServersAway
        ];
        All = [.. rules.Append(HasBadLinks ? BadLinks : null).OfType<Rule>()];

        // All time limits share one section of hints, with the anchor "no-answer".
        TimeRule Within(string id, string sentence, TimeSpan time) =>
            Rule.Within(id, Table, sentence, time, hints: "no-answer", service.Path) with { GeneralHints = NoAnswerHints };

        static Rule WithWrongAnswerHints(Rule rule) => rule with { GeneralHints = WrongAnswerHints };
    }

    public Rule Linearizable { get; }

    /// <summary>The time limit while there are no faults.</summary>
    public TimeRule AnswerWithoutFaults { get; }

    /// <summary>The time limit once all faults have ended.</summary>
    public TimeRule AfterFaults { get; }

    /// <summary>The time limit while a tolerated number of servers stay away.</summary>
    public TimeRule ServersAway { get; }

    /// <summary>The time limit while one server's links stay slow or lossy. By default, breaking it only gives advice and costs no
    /// points.</summary>
    public TimeRule BadLinks { get; }

    /// <summary>Whether the rule <see cref="BadLinks"/> applies to this service, which it does if the messages of both servers and clients
    /// may be lost and delayed.</summary>
    public bool HasBadLinks { get; }

    /// <summary>The longest time that a message takes over a slow link.</summary>
    public TimeSpan SlowMessageDelay { get; }

    /// <summary>The rules that apply to this service.</summary>
    public IReadOnlyList<Rule> All { get; }

    // The largest number of servers that the tests really keep away at once. Usually this is MayBeAway(size). The exception needs both:
    // - Recovery is set, so a server may crash only after a time without any fault. Two servers are then never down together.
    // - Servers can't be paused or cut off, so there is no other way to take a second server away.
    private static int MostAway(ServiceDeclaration service, int size)
    {
        bool canOnlyCrash = (service.Servers.Faults & DeclaredSystem.OutageFaults) == Harm.Crash;
        int away = service.MayBeAway(size);
        return service.Recovery is not null && canOnlyCrash ? Math.Min(1, away) : away;
    }

    // The sentences that restrict the rule ServersAway; an empty string if there are none. The author sets at most one of two times:
    // - CatchUp: the servers get this time without faults before a test keeps some of them away.
    // - Recovery: the same, but they also get it before each crash. So of several servers that are away, at most one has crashed.
    private static string ConditionsOfAbsence(ServiceDeclaration service)
    {
        if ((service.Recovery ?? service.CatchUp) is not { } faultFreeTime)
            return "";
        string condition = $" This holds only if they leave after {TraceText.Seconds(faultFreeTime)} without any fault.";
        bool limitsCrashes = service.Recovery is not null && service.GroupSizes.Any(size => MostAway(service, size) > 1);
        return limitsCrashes ? $"{condition} At most one of them has crashed." : condition;
    }
}
