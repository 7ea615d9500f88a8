namespace Labs.Testing;

/// <summary>Enforces a protocol's budgets, which limit a cost such as the number of messages, either per request or per second.</summary>
internal static class BudgetChecks
{
    /// <summary>Checks the average cost per request, rounded up. Call it at the end of a trial without faults.</summary>
    public static void CheckPerRequest(ProtocolDeclaration protocol)
    {
        // The failure names the requests, as in "for each 'broadcast'", because a student would take the word "request" to mean a message.
        string requests = TraceText.List([.. protocol.Requests.Select(request => $"'{request.Name}'")], "or");
        foreach (var budget in protocol.Properties.Budgets.Where(budget => !budget.IsPerSecond && protocol.RequestCount > 0))
            Check(protocol, budget, (long)Math.Ceiling((decimal)budget.Total() / protocol.RequestCount), $"in all for each {requests}");
    }

    /// <summary>Checks a per-second budget, given the amount that idle servers have used during <paramref name="time"/>.</summary>
    public static void CheckIdleRate(ProtocolDeclaration protocol, Budget budget, long used, TimeSpan time)
    {
        // The rate is rounded down, because the measured interval may happen to contain one extra periodic message. A budget of zero must
        // allow nothing at all, so it is compared with the total instead of the rate.
        if (budget.Rule.Limit == 0)
            Check(protocol, budget, used, "while the servers were idle");
        else
            Check(protocol, budget, used * TimeSpan.TicksPerSecond / time.Ticks, "per second");
    }

    // Fails the trial if the amount exceeds the budget's limit, except in a stress test.
    private static void Check(ProtocolDeclaration protocol, Budget budget, long used, string per)
    {
        // A rule that no trial marks as applied counts as vacuous.
        protocol.Properties.AppliedRuleIds.Add(budget.Rule.Id);
        budget.Rule.Check(protocol.Cluster.World, used, $"{budget.Unit} {per}");
    }
}
