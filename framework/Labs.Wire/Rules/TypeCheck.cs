namespace Labs.Wire;

/// <summary>Checks whether a student's type, with all the types that it contains, can be sent in a message or saved to disk.</summary>
/// <remarks>
/// <para>The check walks the type recursively, and visits each record once. <see cref="WireForms"/> lists the allowed types, and
/// <see cref="SuggestedFix"/> says what to write in place of the others. The serializers are built from what the walk leaves in
/// <see cref="Records"/> and <see cref="Kinds"/>.</para>
/// <para>The codec (the serializer for messages) runs the check at run time, and the analyzer runs it at compile time, each with its own
/// <see cref="TypeView"/>. The compiler must warn about exactly the types that the codec refuses. So every rule belongs in this folder,
/// which both projects compile.</para>
/// </remarks>
/// <param name="report">Receives each problem, and the chain of members that leads to it, outermost first, as reflection objects or
/// compiler symbols. The codec throws at the first problem. The analyzer collects them all, so the walk must be able to go on after a
/// report.</param>
internal sealed class TypeCheck(Action<string, IEnumerable<object>> report)
{
    /// <summary>The <see cref="TypeView.Id"/> of the interface that marks a request.</summary>
    public const string RequestId = "Labs.Framework.IRequest`1";

    // A generic record can contain itself with ever longer type arguments, as in Node<T>(Node<List<T>> Next), so the walk gives up after
    // this many record types. No real message comes close.
    private const int RecordsMax = 256;

    // The members through which the walk has reached the current type. Each is a Source: a reflection object or a compiler symbol.
    private readonly List<object> _memberPath = [];
    private TypeView? _outermostRecord;
    private bool _hasGivenUp;

    /// <summary>The members and the constructor of each concrete record that was checked.</summary>
    public Dictionary<TypeView, RecordRules> Records { get; } = [];

    /// <summary>The kinds (concrete derived records) of each abstract record that was checked.</summary>
    public Dictionary<TypeView, List<RecordKind>> Kinds { get; } = [];

    /// <summary>Checks the extra rules for a request, and returns the type of its reply; null if one of these rules is broken.</summary>
    /// <remarks>The request's members are left to <see cref="CheckMessage"/>.</remarks>
    public TypeView? CheckRequest(TypeView request)
    {
        var contracts = request.Interfaces.Where(type => type.Id == RequestId).ToList();
        if (contracts.Count != 1)
            Report($"{request} must implement IRequest<TReply> exactly once, to name the type of its reply; declare a separate request for each type of reply.");
        else if (request.Category == TypeCategory.Struct)
            Report($"{request} is a struct, but a request must be a class; declare it as 'sealed record'.");
        else if (request.IsAbstract)
            Report($"{request} is abstract, but a handler gets only requests of exactly its type; register a handler for each record that derives from it.");
        else
            return contracts[0].Arguments[0];
        return null;
    }

    /// <summary>Checks a request, a reply or a saved state, which must be a record class.</summary>
    public void CheckMessage(TypeView type)
    {
        string what = type.IsRecord ? "a record struct" : "not a record";
        if (type.IsRecord && type.Category == TypeCategory.Class)
        {
            CheckRecord(type, () => $"{type} is an abstract record");
            return;
        }

        Report($"{type} is {what}; messages and saved states must be records. {SuggestedFix.ForMessage(type)}.");
        CheckAsIfRecord(type);
    }

    /// <summary>Checks a value that need not be a record, by the rules for a message's members.</summary>
    public void CheckPart(TypeView type) => Part(type, () => "The value", "is");

    // Checks any type by its WireForm, the way in which it is encoded. None means that it is refused. The parameters member and verb begin
    // the sentence of an error, as in "Put.Key is" or "Put.Keys contains". The first is a function, so that the name is built only for an
    // error.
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
                // HasItems means a collection or a block of bytes. For an array, Arguments holds the element type.
                Items(form, type.Arguments, member);
                break;
            case WireForm.Record:
                CheckRecord(type, () => $"{member()} {verb} {SourceName.WithArticle(type)}, an abstract record");
                break;
            case WireForm.None:
                Report($"{member()} {verb} {SourceName.WithArticle(type)}{SuggestedFix.For(type)}.");
                CheckElementsOfRefused(type, member);
                CheckAsIfRecord(type);
                break;
            default:
                break;
        }
    }

    // Runs after a type was refused. If the advice was to make it a record, check its members too, so that all problems show at once. This
    // is done only for a student's plain data, whose fields are all public or back properties. Other classes, such as a server, will never
    // become records.
    private void CheckAsIfRecord(TypeView type)
    {
        bool isOwn = type is
        {
            Category: TypeCategory.Class or TypeCategory.Struct, IsFromBaseLibrary: false, IsAbstract: false, IsAnonymous: false,
        };
        if (isOwn && type.Fields.All(field => field.Access == "public" || type.Properties.Any(property => property.Name == field.Name)))
            Members(type);
    }

    // Runs after a type was refused. For a .NET collection or an array, the advice was to use another collection with the same elements. So
    // check the elements as items of that replacement, so that all problems show at once.
    private void CheckElementsOfRefused(TypeView type, Func<string> member)
    {
        if (type is { IsFromBaseLibrary: false, Category: not TypeCategory.Array } || SuggestedFix.ElementOf(type) is not { } element)
            return;
        var form = SuggestedFix.ReplacementOf(type, element);
        // A dictionary's element is a pair or a grouping, whose Arguments are the key and the value. Any other element is checked only if
        // it is a type argument or a pair. So the elements of a MatchCollection, which the student didn't choose, are skipped.
        if (WireForms.IsDictionary(form))
            Items(form, element.Arguments, member);
        else if (type.Arguments.Contains(element) || element.Id == WireForms.PairId)
            Items(form, [element], member);
    }

    // Checks the type arguments of a collection or a tuple, and for a set or a dictionary also the rules for keys.
    private void Items(WireForm form, IReadOnlyList<TypeView> arguments, Func<string> member)
    {
        foreach (var argument in arguments)
            Part(argument, member, "contains");
        if (!_hasGivenUp && KeyRules.ProblemOf(form, arguments[0]) is { } problem)
            Report($"{member()} {problem}.");
    }

    // abstractSubject begins the sentence of the error for an abstract record that has no kinds.
    private void CheckRecord(TypeView record, Func<string> abstractSubject)
    {
        if (record.IsAbstract)
        {
            CheckAbstractRecord(record, abstractSubject);
            return;
        }

        // A concrete record must have no derived records. They are sorted so that the codec and the analyzer name the same one.
        if (record.Derived.OrderBy(type => type.MetadataName, StringComparer.Ordinal).FirstOrDefault() is { } derived)
            Report($"{derived} derives from {record}, so its extra members would be lost; make {record} abstract, or derive both from an abstract record.");
        Members(record);
    }

    private void CheckAbstractRecord(TypeView record, Func<string> subject)
    {
        if (Kinds.ContainsKey(record))
            return;
        // This also reports, and leaves out, any derived record that the receiver could not identify.
        var kinds = RecordKind.Of(record, ReportAt);
        Kinds.Add(record, kinds);
        if (kinds.Count == 0)
            Report($"{subject()}, and no sendable record derives from it; derive a sealed record from it, in the same project.");
        foreach (var kind in kinds)
            Members(kind.Type);
    }

    // Checks a concrete record and, recursively, the types of its members. The record is registered first, because it may contain itself.
    private void Members(TypeView record)
    {
        if (_hasGivenUp || Records.ContainsKey(record))
            return;
        _outermostRecord ??= record;
        // IsHuge stops the walk sooner if the type arguments double in length at each level.
        if (Records.Count == RecordsMax || record.IsHuge)
        {
            _hasGivenUp = true;
            report($"{_outermostRecord} contains more than {RecordsMax} different record types; use fewer, or check whether a generic record contains itself.", []);
            return;
        }

        // RecordRules chooses the properties to send, and reports any problem with the constructor and any data that would be lost.
        var rules = new RecordRules(record, ReportAt);
        Records.Add(record, rules);
        foreach (var member in rules.Members)
        {
            _memberPath.Add(member.Source);
            Part(member.Type, () => $"{member.DeclaringType}.{member.Name}", "is");
            _memberPath.RemoveAt(_memberPath.Count - 1);
        }
    }

    private void Report(string problem) => report(problem, _memberPath);

    private void ReportAt(string problem, object source) => report(problem, [.. _memberPath, source]);
}
