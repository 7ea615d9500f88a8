using System.Text.RegularExpressions;

namespace Labs.Testing.Tests.States;

/// <summary>Generates the source of a server in which each written, saved or returned value carries the line that made it.</summary>
/// <remarks>Such a value, a <i>tag</i>, has eight digits, of which the last four are the line. So a value in a report says by itself which
/// line the report must name. Each handler has fields of its own, and writes them in a random order.</remarks>
internal sealed class TaggedServer
{
    public const int HandlerCount = 24;

    private const int FieldsPerHandler = 3;
    private const int WritesPerFieldMax = 3;

    private readonly Random _random;
    private readonly bool _triesEachWait;
    private readonly List<string> _lines = [];

    /// <param name="triesEachWait">Whether each kind of wait gets a handler with a stored reply, and one with a new reply. Otherwise waits
    /// and replies are drawn at random.</param>
    public TaggedServer(int seed, bool triesEachWait = false)
    {
        _random = new Random(seed);
        _triesEachWait = triesEachWait;
        Add(TaggedShapes.Types);
        Add("public sealed class Toy : IToy\n{");
        Add(TaggedShapes.CommonMembers);
        string[] replyTypes = [.. Enumerable.Range(0, HandlerCount).Select(AddHandler)];
        Add("public Toy(INode node)\n{\n_node = node;\nnode.Handle((Store request) => OnStore(request));");
        Add("node.Handle((Release request) => OnRelease(request));");
        foreach (var (handler, type) in replyTypes.Index())
            Add(Pick(TaggedShapes.Registrations).Replace("#", $"{handler}").Replace("TYPE", type));
        Add("}\n}");
        foreach (var (handler, type) in replyTypes.Index())
            Add($"public sealed record Step{handler}(string Key) : IRequest<{type}>;");
    }

    public string Source => string.Join('\n', _lines);

    /// <summary>For each field that only one statement writes, the line of that statement.</summary>
    public Dictionary<string, int> OnlyWriters { get; } = [];

    /// <summary>For each handler that answers with a stored reply, the line that returns it.</summary>
    public Dictionary<int, int> StoredReplyLines { get; } = [];

    /// <summary>The handlers that answer only after the request <c>Release</c>.</summary>
    public HashSet<int> Waiting { get; } = [];

    public string TextOf(int line) => _lines[line - 1];

    // Returns the type of the handler's reply.
    private string AddHandler(int handler)
    {
        // A report lists only some of the entries that one key has in several dictionaries, so some handlers write nothing else.
        var kinds = Array.FindAll(TaggedShapes.Fields, kind => handler % 4 != 0 || kind.Declaration.Contains("Dictionary"));
        var writes = Enumerable.Range(0, FieldsPerHandler).SelectMany(field => AddField($"_f{handler}x{field}", Pick(kinds))).ToArray();
        _random.Shuffle(writes);
        var waits = TaggedShapes.WaitingHandlers;
        var (type, before, value) =
            _triesEachWait ? ("Plain", "", handler < waits.Length ? "_stored" : "Answer()") : Pick(TaggedShapes.Replies);
        var (returns, first, last) = _triesEachWait ? waits[handler % waits.Length] : Pick([.. TaggedShapes.Handlers, .. waits]);
        if (waits.Contains((returns, first, last)))
            Waiting.Add(handler);
        Add($"public Task Step{handler}Async() => _node.Connect(\"toy/0\").CallAsync(new Step{handler}(\"k\"));");
        Add($"private {returns.Replace("$", type)} On{handler}(Step{handler} request)\n{{\n{first}");
        foreach (var (field, statement) in writes)
        {
            Add(Pick(TaggedShapes.Contexts).Replace("$", statement));
            if (writes.Count(write => write.Field == field) == 1)
                OnlyWriters[field] = _lines.Count;
        }

        Add($"{Pick(TaggedShapes.Saves)}\n{before}\n{last.Replace("TYPE", type).Replace("$", value)}");
        if (value.StartsWith('_'))
            StoredReplyLines[handler] = _lines.Count;
        Add("}");
        return type;
    }

    // Declares a field, and returns the statements that are to write it.
    private List<(string Field, string Statement)> AddField(string name, (string Declaration, string[] Writes) kind)
    {
        var (declaration, writes) = kind;
        Add($"private {Named(declaration)};");
        return [.. _random.GetItems(writes, _random.Next(WritesPerFieldMax) + 1).Select(write => (name, Named(write)))];

        string Named(string code) => Regex.Replace(code, @"\bf\b", name, RegexOptions.None, TimeSpan.FromMinutes(1));
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private void Add(string code) => _lines.AddRange(code.ReplaceLineEndings("\n").Split('\n'));
}
