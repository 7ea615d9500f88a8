using Labs.Simulation;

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

    private static bool PassesAnswerOn(RunIndex index, TracedOperation operation, Evidence fact)
    {
        if (fact.Node != operation.Begin.Node || fact.Kind is not (FactKind.Result or FactKind.FailingTurn))
            return false;
        var steps = index.ActivityOf(operation.Activity, fact.Node).ToList();
        var result = steps.FindLast(step => step is { Event: EventKind.Exit, Variant: EventVariant.None });
        var calls = steps.Where(step => step.Event == EventKind.Send).Select(index.CallOf);
        var answer = calls.LastOrDefault(call => call is { IsWithinGroup: false } && call.Answer?.Id < result?.Id)?.Answer;
        if (result?.Value is null || answer?.Value is null)
            return false;

        string returned = RecordText.Compact(result.Value);
        string told = RecordText.Compact(answer.Value);
        var values = RecordText.Fields(returned).Select(field => field.Value).DefaultIfEmpty(returned);
        return values.All(value => told.Contains(value, StringComparison.Ordinal));
    }
}
