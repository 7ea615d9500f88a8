namespace Labs.Testing;

/// <summary>The rules of a declared service, with the hints that fit any protocol.</summary>
internal sealed class ServiceRules
{
    private const string Table = "service";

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
        var limit = service.ProgressLimit;
        Linearizable = General(Rule.Safety(
            "linearizable",
            Table,
            "Under any faults, each operation takes effect once, at an instant between its call and its return, and has the result that "
            + "the contract states.",
            path: service.Path));
        Answer = Within(
            "answer",
            "While nothing is wrong, an operation returns within {}, unless the contract lets it wait. "
            + "A text can be any string of up to 100,000 letters, and a trial can have thousands of operations.",
            limit);
        AfterFaults = Within(
            "after-faults", $"{FaultText.Of(service)}Once all faults have ended, an operation returns within {{}}.", limit);
        var away = service.GroupSizes.Distinct().Order().Where(size => service.MayBeAway(size) > 0)
            .Select(size => $"{MostAway(service, size)} of {size}").ToList();
        ServersAway = Within(
            "servers-away",
            $"An operation also returns within {{}} if up to {TraceText.List(away, "or")} servers stay away, whichever they are.{ConditionsOfAbsence(service)}",
            limit);
        SlowMessage = service.Timeout / 10;
        BadLinks = Within(
            "bad-links",
            $"An operation returns within {{}}, even if the messages of one server keep taking {TraceText.Seconds(SlowMessage)}, or up to half of them are lost.",
            4 * limit) with
        {
            IsAdvice = true,
        };
        HasBadLinks = service.Servers.Faults.HasFlag(Harm.Lose | Harm.Hold) && service.Clients.Faults.HasFlag(Harm.Lose | Harm.Hold);
        List<Rule?> all = [Linearizable, Answer, service.Faults == Harm.None ? null : AfterFaults, away.Count == 0 ? null : ServersAway];
        All = [.. all.Append(HasBadLinks ? BadLinks : null).OfType<Rule>()];

        TimeRule Within(string id, string sentence, TimeSpan time) =>
            Rule.Within(id, Table, sentence, time, "no-answer", service.Path) with { GeneralHints = NoAnswerHints };

        static Rule General(Rule rule) => rule with { GeneralHints = WrongAnswerHints };
    }

    public Rule Linearizable { get; }

    public TimeRule Answer { get; }

    public TimeRule AfterFaults { get; }

    public TimeRule ServersAway { get; }

    public TimeRule BadLinks { get; }

    /// <summary>Whether the fault model allows links that stay slow or lossy.</summary>
    public bool HasBadLinks { get; }

    /// <summary>The longest time of a message over a bad link.</summary>
    public TimeSpan SlowMessage { get; }

    public IReadOnlyList<Rule> All { get; }

    // With Recovery, no server crashes while another one is down.
    private static int MostAway(ServiceDeclaration service, int size)
    {
        bool canOnlyCrash = (service.Servers.Faults & DeclaredSystem.Absences) == Harm.Crash;
        int away = service.MayBeAway(size);
        return service.Recovery is not null && canOnlyCrash ? Math.Min(1, away) : away;
    }

    private static string ConditionsOfAbsence(ServiceDeclaration service)
    {
        if ((service.Recovery ?? service.CatchUp) is not { } calm)
            return "";
        string rest = $" This holds only if they leave after {TraceText.Seconds(calm)} without any fault.";
        bool limitsCrashes = service.Recovery is not null && service.GroupSizes.Any(size => MostAway(service, size) > 1);
        return limitsCrashes ? $"{rest} At most one of them has crashed." : rest;
    }
}
