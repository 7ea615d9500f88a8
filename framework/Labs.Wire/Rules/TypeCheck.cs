namespace Labs.Wire;

/// <summary>Checks whether a type, with all types that it contains, can be sent or saved.</summary>
/// <remarks>
/// <para>The codec uses this class at run time, and the analyzer uses it at compile time. Both describe a type by a <see cref="TypeView"/>.
/// <see cref="WireForms"/> lists the allowed types, and <see cref="SuggestedFix"/> says what to write in place of the others.</para>
/// <para>A change must keep this rule: the compiler warns about exactly the types that the codec refuses. So the rules belong in this
/// folder, which both projects compile.</para>
/// </remarks>
/// <param name="report">Takes each problem, and the sources of the members that lead to it, from the outermost. The codec throws at the
/// first problem. The analyzer collects all.</param>
internal sealed class TypeCheck(Action<string, IEnumerable<object>> report)
{
    /// <summary>The <see cref="TypeView.Id"/> of the interface that marks a request.</summary>
    public const string RequestId = "Labs.Framework.IRequest`1";

    // No real message comes near this. A generic record can contain itself with ever longer type arguments.
    private const int RecordsMax = 256;

    private readonly List<object> _path = [];
    private TypeView? _outermost;
    private bool _isEndless;

    public Dictionary<TypeView, RecordRules> Records { get; } = [];

    /// <summary>The kinds of each abstract record that was checked.</summary>
    public Dictionary<TypeView, List<RecordKind>> Kinds { get; } = [];

    /// <summary>Checks the rules for requests, and returns the type of the reply; null if one of these rules is broken.</summary>
    public TypeView? CheckRequest(TypeView request)
    {
        var contracts = request.Interfaces.Where(type => type.Id == RequestId).ToList();
        if (contracts.Count != 1)
            Report($"{request} must implement IRequest<TReply> exactly once, to name the type of its reply; declare a separate request for each type of reply.");
        else if (request.Sort == TypeSort.Struct)
            Report($"{request} is a struct, but a request must be a class; declare it as 'sealed record'.");
        else if (request.IsAbstract)
            Report($"{request} is abstract, but a handler gets only requests of exactly its type; register a handler for each record that derives from it.");
        else
            return contracts[0].Arguments[0];
        return null;
    }

    /// <summary>Checks a request, a reply or a saved state.</summary>
    public void CheckMessage(TypeView type)
    {
        string what = type.IsRecord ? "a record struct" : "not a record";
        if (type.IsRecord && type.Sort == TypeSort.Class)
        {
            Record(type, () => $"{type} is an abstract record");
            return;
        }

        Report($"{type} is {what}; messages and saved states must be records. {SuggestedFix.ForMessage(type)}.");
        FutureRecord(type);
    }

    /// <summary>Checks any type that a member can have.</summary>
    public void CheckPart(TypeView type) => Part(type, () => "The value", "is");

    private void Part(TypeView type, Func<string> member, string verb)
    {
        var form = WireForms.Of(type);
        switch (form)
        {
            case WireForm.Nullable:
                Part(type.Arguments[0], member, verb);
                break;
            case WireForm.Tuple:
            case var _ when WireForms.HasItems(form):
                Items(form, type.Arguments, member);
                break;
            case WireForm.Record:
                Record(type, () => $"{member()} {verb} {SourceName.WithArticle(type)}, an abstract record");
                break;
            case WireForm.None:
                Report($"{member()} {verb} {SourceName.WithArticle(type)}{SuggestedFix.For(type)}.");
                Elements(type, member);
                FutureRecord(type);
                break;
            default:
                break;
        }
    }

    // The record that replaces a class of data has the same members. Other classes, such as a server, will never be records.
    private void FutureRecord(TypeView type)
    {
        bool isOwn = type is { Sort: TypeSort.Class or TypeSort.Struct, IsFromBaseLibrary: false, IsAbstract: false, IsAnonymous: false };
        if (isOwn && type.Fields.All(field => field.Access == "public" || type.Properties.Any(property => property.Name == field.Name)))
            Members(type);
    }

    // The collection that replaces a refused one has the same elements.
    private void Elements(TypeView type, Func<string> member)
    {
        if (type is { IsFromBaseLibrary: false, Sort: not TypeSort.Array } || SuggestedFix.ElementOf(type) is not { } element)
            return;
        var form = SuggestedFix.ReplacementOf(type, element);
        if (WireForms.IsDictionary(form))
            Items(form, element.Arguments, member);
        else if (type.Arguments.Contains(element) || element.Id == WireForms.PairId)
            Items(form, [element], member);
    }

    private void Items(WireForm form, IReadOnlyList<TypeView> arguments, Func<string> member)
    {
        foreach (var argument in arguments)
            Part(argument, member, "contains");
        if (!_isEndless && KeyRules.ProblemOf(form, arguments[0]) is { } problem)
            Report($"{member()} {problem}.");
    }

    private void Record(TypeView record, Func<string> asAbstract)
    {
        if (record.IsAbstract)
        {
            AbstractRecord(record, asAbstract);
            return;
        }

        if (record.Derived.OrderBy(type => type.MetadataName, StringComparer.Ordinal).FirstOrDefault() is { } derived)
            Report($"{derived} derives from {record}, so its extra members would be lost; make {record} abstract, or derive both from an abstract record.");
        Members(record);
    }

    private void AbstractRecord(TypeView record, Func<string> subject)
    {
        if (Kinds.ContainsKey(record))
            return;
        var kinds = RecordKind.Of(record, ReportAt);
        Kinds.Add(record, kinds);
        if (kinds.Count == 0)
            Report($"{subject()}, and no sendable record derives from it; derive a sealed record from it, in the same project.");
        foreach (var kind in kinds)
            Members(kind.Type);
    }

    private void Members(TypeView record)
    {
        if (_isEndless || Records.ContainsKey(record))
            return;
        _outermost ??= record;
        if (Records.Count == RecordsMax || record.IsHuge)
        {
            _isEndless = true;
            report($"{_outermost} contains more than {RecordsMax} different record types; use fewer, or check whether a generic record contains itself.", []);
            return;
        }

        var rules = new RecordRules(record, ReportAt);
        Records.Add(record, rules);
        foreach (var member in rules.Members)
        {
            _path.Add(member.Source);
            Part(member.Type, () => $"{member.Owner}.{member.Name}", "is");
            _path.RemoveAt(_path.Count - 1);
        }
    }

    private void Report(string problem) => report(problem, _path);

    private void ReportAt(string problem, object source) => report(problem, [.. _path, source]);
}
