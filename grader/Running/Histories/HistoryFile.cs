using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>A recorded history of operations on keys, with the line of each.</summary>
/// <remarks>HISTORIES.md beside the checker describes the format.</remarks>
internal sealed class HistoryFile
{
    private readonly Dictionary<Operation, int> _lines = new(ReferenceEqualityComparer.Instance);

    private HistoryFile(HistoryText text, ServiceModel model, IEnumerable<(int Line, Operation Item)> read)
    {
        var operations = new List<Operation>();
        foreach (var (line, operation) in read)
        {
            if (model.Objection(operation) is { } objection) throw text.Mistake(line, objection);
            operations.Add(operation);
            _lines.Add(operation, line);
        }

        History = Make(text.Path, operations);
    }

    public History History { get; }

    /// <summary>Reads a history file.</summary>
    /// <exception cref="InputException">The file has an invalid line.</exception>
    /// <exception cref="OperationCanceledException">The read was canceled.</exception>
    public static HistoryFile Read(HistoryText text, ServiceModel model, CancellationToken cancel) =>
        new(text, model, text.Items(line => new OperationReader(model, line).Read(), new JepsenOperations(model).Read, cancel));

    /// <summary>Reads the history of a declared service.</summary>
    /// <inheritdoc cref="Read(HistoryText, ServiceModel, CancellationToken)"/>
    public static HistoryFile Read(HistoryText text, ServiceDeployment service, CancellationToken cancel)
    {
        var wrongFormat = new FormatException($"a history of {service.Model.Name} must be in the format that 'labs run' writes");
        // Neither 1.4.0 nor 1.5.0 named a format, and their texts differ for some results.
        Func<Operation, Operation> inModel = text.NamesFormat() ? service.InModel : service.InModelWithEarlierTexts;
        return new(text, service.Model, text.Items(line => inModel(Read(line)), _ => throw wrongFormat, cancel));

        static Operation Read(HistoryLine line) =>
            new(line.Required("client"), OperationKind.Defined, "", line.Required("call"), line.Number("return"))
            {
                Name = line.Text("op"),
                Input = line.Text("input") ?? "",
                Value = line.Text("value") ?? (line.Number("return") is null ? null : throw new FormatException("value is missing")),
            };
    }

    public int Line(Operation operation) => _lines[operation];

    private History Make(string path, List<Operation> operations)
    {
        try
        {
            return new History(operations);
        }
        catch (HistoryException error)
        {
            string hint = error.Other is { } index
                ? $" (line {Line(operations[index])}); a client has one operation at a time, so use another client number for concurrent ones"
                : "; take both times from a single clock that never goes back";
            throw new InputException($"{path}:{Line(operations[error.Operation])}: {error.Message}{hint}");
        }
    }
}
