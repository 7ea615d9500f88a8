using System.Collections.Frozen;
using System.Globalization;
using Basic.Reference.Assemblies;
using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Searches a submission's compiled assembly for anything that could bypass the simulator or make a trial unrepeatable: forbidden
/// APIs, mutable static fields, and unsafe code.</summary>
/// <remarks>
/// <para><see cref="SourceRules"/> checks the sources for such things, too. But source code can disguise what it uses, while the compiler's
/// output has to name every type and member. The assembly is read with Mono.Cecil, and a <see cref="SourceMap"/> traces each finding back
/// to the student's sources.</para>
/// <para>An API of the .NET base library must pass two lists. The ban list names known dangers, each with advice. The allow list catches
/// the APIs that nobody has thought of. Calls that the compiler generates for ordinary code, as for <c>await</c>, are exempt from both
/// (<see cref="Synthesized.IsGeneratedUse"/>).</para>
/// <para>Word each message as a student's build does. <see cref="Verifier"/> compares the advice to recognize a violation that both checks
/// have found, and would otherwise report it twice.</para>
/// </remarks>
internal static class AssemblyRules
{
    // The documentation ids of the banned APIs that the compiler uses to implement 'dynamic'. The student wrote the keyword and not these
    // names, so the message is about the keyword.
    private static readonly string[] DynamicBinderIds =
        ["N:Microsoft.CSharp", "T:System.Runtime.CompilerServices.CallSite", "T:System.Runtime.CompilerServices.CallSite`1"];

    // The names of the assemblies that make up the base library of .NET 10 ("Net100").
    private static readonly FrozenSet<string> Library =
        Net100.ReferenceInfos.All.Select(info => Path.GetFileNameWithoutExtension(info.FileName)).ToFrozenSet();

    public static IReadOnlyList<AssemblyProblem> Check(CompiledSubmission submission, BanList bans, AllowList allowed)
    {
        using var module = ModuleDefinition.ReadModule(
            new MemoryStream(submission.Assembly),
            new ReaderParameters
            {
                ReadSymbols = true,
                SymbolStream = new MemoryStream(submission.Symbols),
                SymbolReaderProvider = new PortablePdbReaderProvider(),
            });
        var map = new SourceMap(submission.Compilation);
        return
        [
            .. BannedUses(module, bans, map),
            .. UnlistedUses(module, allowed, bans, map),
            .. MutableStatics(module, map),
            .. new UnverifiableCode(module, bans, map).Check(),
        ];
    }

    private static IEnumerable<AssemblyProblem> BannedUses(ModuleDefinition module, BanList bans, SourceMap map)
    {
        foreach (var use in MemberUses.FindIn(module))
        {
            if (bans.Find(use.Member) is not { } banId || Synthesized.IsGeneratedUse(use)) continue;
            var from = map.Find(use.Within, use.At);
            yield return DynamicBinderIds.Contains(banId)
                ? AssemblyProblem.Forbidden(from, ForbiddenConstructs.Dynamic)
                : bans.Problem(from, banId, map.Compilation);
        }
    }

    // Finds uses of the base library that are not on the allow list. A use that is also banned is left to BannedUses, whose message
    // suggests a replacement.
    private static IEnumerable<AssemblyProblem> UnlistedUses(ModuleDefinition module, AllowList allowed, BanList bans, SourceMap map)
    {
        foreach (var use in MemberUses.FindIn(module))
        {
            // A type's Scope is the assembly or module that defines it.
            var type = (use.Member as TypeReference ?? use.Member.DeclaringType).GetElementType();
            bool isInBaseLibrary = type.Scope is AssemblyNameReference assembly && Library.Contains(assembly.Name);
            if (!isInBaseLibrary || allowed.Allows(use.Member) || bans.Find(use.Member) is not null || Synthesized.IsGeneratedUse(use))
            {
                continue;
            }
            string name = use.Member is TypeReference ? type.FullName : $"{type.FullName}.{use.Member.Name}";
            yield return AssemblyProblem.Forbidden(map.Find(use.Within, use.At), $"{name} is not on the list of allowed APIs: remove it");
        }
    }

    // All simulated servers run in one process, so they would share a mutable static field. A static field passes only if it is constant,
    // or readonly with an immutable type. The analyzer decides that from the field's symbol in the sources, so a field without such a
    // symbol is reported.
    private static IEnumerable<AssemblyProblem> MutableStatics(ModuleDefinition module, SourceMap map)
    {
        // Compiler-generated types have static fields for delegates and constants, which never change.
        var fields = module.GetTypes().Where(type => !Synthesized.IsGeneratedType(type)).SelectMany(type => type.Fields);
        foreach (var field in fields.Where(field => field is { IsStatic: true, IsLiteral: false }))
        {
            if (map.FindSymbol(field) is IFieldSymbol symbol && !MutableStaticAnalyzer.IsSharedAndMutable(symbol)) continue;
            // The backing field of a property is called <Name>k__BackingField. Report the property's name instead.
            string name = field.Name.Split('<', '>') is ["", var property, ..] ? property : field.Name;
            string format = Rules.MutableStatic.MessageFormat.ToString(CultureInfo.InvariantCulture);
            string message = string.Format(CultureInfo.InvariantCulture, format, name);
            yield return new AssemblyProblem(map.Find(field, at: null), Rules.MutableStatic.Id, message);
        }
    }
}

/// <summary>A violation of a rule that was found in the assembly.</summary>
/// <param name="From">The statement or declaration that caused it.</param>
/// <param name="Rule">The diagnostic id under which a student's build reports the rule.</param>
/// <param name="Message">What is wrong, a colon, and what to do instead. <see cref="Problem"/> splits the text at that colon.</param>
internal sealed record AssemblyProblem(SourceSpan From, string Rule, string Message)
{
    public SourceProblem Problem => SourceProblem.OfRule(From.Shown, Rule, Message);

    /// <summary>Creates the problem for a forbidden feature of the language or the base library.</summary>
    public static AssemblyProblem Forbidden(SourceSpan from, string message) => new(from, Rules.ForbiddenConstruct.Id, message);
}
