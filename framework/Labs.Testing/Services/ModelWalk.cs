using Labs.Checking;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tries the model of a declared service with one operation after the other, before any solution is judged by it.</summary>
internal static class ModelWalk
{
    private const int Walks = 12;
    private const int Steps = 25;
    private const int Clients = 2;

    /// <exception cref="DeclarationException">The model has a mistake.</exception>
    public static ModelFacts Run(ServiceDeclaration service)
    {
        var facts = new ModelFacts([], []);
        for (int walk = 0; walk < Walks; walk++)
        {
            var history = Walk(service, new Dice(service.Cluster.World.RandomFor("model", walk)), facts);
            // The walk is legal as a whole. If one key's share of it is not, the keys don't keep the operations apart.
            var result = new LinearizabilityChecker(service.Model).Check(new History(history), new CheckLimit { StatesMax = 100_000 });
            if (result.Contradictions is [var wrong, ..])
            {
                string cause = wrong.Blocked.Meaning!.Keys.Length > 0
                    ? "the earlier calls with its keys; declare each input that names a piece of the state as a key, or declare no keys at all"
                    : "the content of the state; if the order of a set or a dictionary matters, declare a list or an OrderedDictionary; leave nothing that matters out of CompareBy";
                throw new DeclarationException(
                    $"the result of {OperationText.Call(wrong.Blocked)} depends on more than {cause}, and let the model use no fields");
            }
        }

        return facts;
    }

    /// <summary>Names the types that the model can compare only by their private fields. Call it after <see cref="Run"/>.</summary>
    public static IEnumerable<string> Warnings(ServiceDeclaration service) =>
        OrdersOf(service).Equality.Warnings(service.Operations.Select(operation => (operation.Name, operation.ResultType)));

    private static CustomSearchModel OrdersOf(ServiceDeclaration service) => (CustomSearchModel)service.Model.Orders!;

    private static List<Operation> Walk(ServiceDeclaration service, Dice dice, ModelFacts facts)
    {
        var (inputs, known, fingerprints) =
            (new InputDraw(dice, service.Timeout), new KnownResults(service.Operations), OrdersOf(service).NewFingerprints());
        inputs.DrawStyle();
        List<Operation> history = [];
        object? state = service.Initial;
        foreach (var (step, (operation, input)) in Calls(service, dice, inputs, known).Index())
        {
            var entry = operation.Begin(0, input, 2 * step);
            try
            {
                entry.Meaning!.CheckedOutcomes(state, fingerprints.Of);
            }
            catch (Exception error)
            {
                throw new DeclarationException($"{OperationText.Call(entry)} fails in the model: {error.Message.TrimEnd('.')}", error);
            }

            if (operation.Outcomes(state, input) is not [_, ..] outcomes)
            {
                facts.Blocking.Add(operation.Name);
                continue;
            }

            var before = fingerprints.Of(state);
            (var answer, state) = dice.Pick(outcomes);
            if (fingerprints.Of(state) != before)
                facts.Changing.Add(operation.Name);
            known.Learn(step % Clients, operation, input, answer);
            history.Add(entry with { Return = (2 * step) + 1, Value = answer.Text });
        }

        return history;
    }

    // The walk ends by reading each input as a key. That shows an input which names a piece of the state, but isn't declared as a key.
    private static IEnumerable<(ServiceOperation, object?[])> Calls(
        ServiceDeclaration service, Dice dice, InputDraw inputs, KnownResults known)
    {
        List<(object? Value, IStepWord Word)> used = [];
        for (int step = 0; step < Steps; step++)
        {
            var operation = dice.Pick(service.Operations);
            object?[] input = known.Resolve(step % Clients, operation, inputs.Draw(operation));
            used.AddRange(input.Zip(operation.Words).Where(one => !one.Second.IsKey));
            yield return (operation, input);
        }

        foreach (var reader in service.Operations.Where(operation => operation is { IsObserver: true, Words: [{ IsKey: true }] }))
        {
            var key = reader.Words[0];
            var values = used.Where(one => one.Value is not null && one.Word.Type == key.Type).Select(one => one.Value);
            foreach (object? value in values.DistinctBy(key.Write).Where(value => key.TryRead(key.Write(value), out _)))
                yield return (reader, [value]);
        }
    }
}

/// <summary>The behaviour that the operations of a model have shown.</summary>
/// <param name="Blocking">The names of the operations that had to wait for another state.</param>
/// <param name="Changing">The names of the operations that changed the state.</param>
internal sealed record ModelFacts(HashSet<string> Blocking, HashSet<string> Changing);
