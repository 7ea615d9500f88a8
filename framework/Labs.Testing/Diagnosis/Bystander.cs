namespace Labs.Testing;

/// <summary>Recognizes the facts that must never count as the cause of a failed operation, whatever their kind.</summary>
internal static class Bystander
{
    /// <summary>Whether a fact is about another key or operation, or about a client that only passes an answer on.</summary>
    /// <remarks>A change of the failure's own key is not a bystander, whichever operation has made it.</remarks>
    public static bool Is(FailureScene scene, Evidence fact)
    {
        if (scene.Followed is not { } operation)
            return false;
        if (PassesAnswerOn(scene.Index, operation, fact))
            return true;
        var paths = fact.Paths.SelectMany(scene.Fields.AncestryOf).ToList();
        if (scene.Key is { } key && paths.Exists(key.IsEntry))
            return false;
        bool isOfOtherKey = scene.Key is not null && paths.Exists(scene.Key.IsEntryOfOther);
        return isOfOtherKey || IsOfOtherOperation(scene.Index, operation, fact);
    }

    private static bool IsOfOtherOperation(RunIndex index, TracedOperation operation, Evidence fact)
    {
        if (index.CallOf(fact.Input ?? fact.Event)?.Send is not { Activity: > 0 } send || send.Activity == operation.Activity)
            return false;
        return index.Operations.Any(other => other.Activity == send.Activity);
    }

    // A client decides the result itself only if it got no answer, or had to interpret the answer to a resend.
    private static bool PassesAnswerOn(RunIndex index, TracedOperation operation, Evidence fact)
    {
        if (fact.Node != operation.Begin.Node || fact.Kind != FactKind.Result)
            return false;
        var actions = new OperationActions(index).Of(operation).FindAll(action => action.Call is { IsWithinGroup: false });
        if (actions.FindLast(action => action.Fate == CallFate.Answered) is not { } last)
            return false;
        bool isResend = actions.Exists(action => action.Event.Type == last.Event.Type && action.Fate != CallFate.Answered);
        return !isResend || last.Event.Outer is not null || fact.Event.Value is null;
    }
}
