namespace Labs.Testing;

/// <summary>Compares what the servers of a protocol have used with its budgets.</summary>
internal static class BudgetChecks
{
    /// <summary>Checks the budgets for each request, after a whole trial without faults.</summary>
    public static void PerRequest(ProtocolDeclaration protocol)
    {
        // The word "request" would be read as a message.
        string requests = TraceText.List([.. protocol.Requests.Select(request => $"'{request.Name}'")], "or");
        foreach (var budget in protocol.Properties.Budgets.Where(budget => !budget.IsPerSecond && protocol.RequestCount > 0))
            Check(protocol, budget, (long)Math.Ceiling((decimal)budget.Total() / protocol.RequestCount), $"in all for each {requests}");
    }

    /// <summary>Checks a budget per second against the amount that idle servers have used in a time.</summary>
    public static void WhileIdle(ProtocolDeclaration protocol, Budget budget, long used, TimeSpan time)
    {
        // An average is rounded down, because a periodic message may fall into the time once more. But a budget of zero allows nothing.
        if (budget.Rule.Limit == 0)
            Check(protocol, budget, used, "while the servers were idle");
        else
            Check(protocol, budget, used * TimeSpan.TicksPerSecond / time.Ticks, "per second");
    }

    private static void Check(ProtocolDeclaration protocol, Budget budget, long used, string per)
    {
        protocol.Properties.Applied.Add(budget.Rule.Id);
        budget.Rule.Check(protocol.Cluster.World, used, $"{budget.Unit} {per}");
    }
}
