namespace Labs.Testing;

/// <summary>Recognizes evidence that only happens to be near a failed operation, so that a report never marks it as the cause.</summary>
/// <remarks>Clients run many operations at once. If a get of "a" returns a stale value, then a change of "b", or the handling of another
/// client's request, may look suspicious but is unrelated. Nor is the client to blame if it merely returns what its server replied. The
/// failed operation is <see cref="FailureScene.FollowedOperation"/>, and a <i>fact</i> is one row of the report.</remarks>
internal static class Bystander
{
    /// <summary>Whether a fact is about another key, another operation, or a client that merely forwards a server's reply.</summary>
    /// <remarks>A change of the failed operation's own key is not a bystander, whichever operation made the change.</remarks>
    public static bool IsUnrelated(FailureScene scene, Evidence fact)
    {
        if (scene.FollowedOperation is not { } operation)
            return false;
        if (OnlyForwardsReply(scene.Index, operation, fact))
            return true;
        // The fields that the fact names, and all that enclose them: _table["k"].Version is about "k" because _table["k"] is.
        var paths = fact.FieldPaths.SelectMany(scene.Fields.AncestryOf).ToList();
        if (scene.Key is { } key && paths.Exists(key.IsEntry))
            return false;
        bool isOfOtherKey = scene.Key is not null && paths.Exists(scene.Key.IsEntryOfOther);
        return isOfOtherKey || IsOfOtherOperation(scene.Index, operation, fact);
    }

    // Whether the fact is about a remote call that another operation made. Activity is the number of the logical thread that sent the
    // request, or 0 if there is none. A call from a thread that performs no operation, such as a server's heartbeat loop, doesn't count.
    private static bool IsOfOtherOperation(RunIndex index, TracedOperation operation, Evidence fact)
    {
        if (index.CallOf(fact.Input ?? fact.Event)?.Send is not { Activity: > 0 } send || send.Activity == operation.Activity)
            return false;
        return index.Operations.Any(other => other.Activity == send.Activity);
    }

    // Whether the fact is the client's return of a result that a server decided. A client decides the result itself only if it got no
    // reply, or had to interpret the reply to a resent request, whose earlier copy may already have taken effect.
    private static bool OnlyForwardsReply(RunIndex index, TracedOperation operation, Evidence fact)
    {
        if (fact.Node != operation.Begin.Node || fact.Kind != FactKind.Result)
            return false;
        // The calls that the operation made to other groups of nodes, as a client does to its servers, oldest first.
        var calls = new ActionExtractor(index).OfOperation(operation).FindAll(action => action.Call is { IsWithinGroup: false });
        if (calls.FindLast(action => action.Fate == CallFate.Answered) is not { } lastAnswered)
            return false;
        bool isResend = calls.Exists(action => action.Event.Type == lastAnswered.Event.Type && action.Fate != CallFate.Answered);
        // After a resend, the client usually decides the result. But the returning line still only forwards the reply in two cases:
        // - Another of the student's classes sent the request for it, as a client stub does for a lock. Only then is Outer set.
        // - The line returns no value.
        return !isResend || lastAnswered.Event.Outer is not null || fact.Event.Value is null;
    }
}
