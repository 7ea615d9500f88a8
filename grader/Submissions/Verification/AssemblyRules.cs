using System.Collections.Frozen;
using System.Globalization;
using Basic.Reference.Assemblies;
using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Checks a submission's assembly against the rules.</summary>
/// <remarks>Unlike sources, the compiler's output can't disguise what it uses.</remarks>
internal static class AssemblyRules
{
    // The compiler uses these members only for 'dynamic'.
    private static readonly string[] Binder =
        ["N:Microsoft.CSharp", "T:System.Runtime.CompilerServices.CallSite", "T:System.Runtime.CompilerServices.CallSite`1"];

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
        foreach (var use in MemberUses.Of(module))
        {
            if (bans.Find(use.Member) is not { } banned || Synthesized.Is(use)) continue;
            var from = map.Find(use.Within, use.At);
            yield return Binder.Contains(banned)
                ? AssemblyProblem.Forbidden(from, ForbiddenConstructs.Dynamic)
                : bans.Problem(from, banned, map.Compilation);
        }
    }

    // Uses with a separate ban are left out, because the ban suggests a replacement.
    private static IEnumerable<AssemblyProblem> UnlistedUses(ModuleDefinition module, AllowList allowed, BanList bans, SourceMap map)
    {
        foreach (var use in MemberUses.Of(module))
        {
            var type = (use.Member as TypeReference ?? use.Member.DeclaringType).GetElementType();
            bool isLibrary = type.Scope is AssemblyNameReference assembly && Library.Contains(assembly.Name);
            if (!isLibrary || allowed.Allows(use.Member) || bans.Find(use.Member) is not null || Synthesized.Is(use)) continue;
            string name = use.Member is TypeReference ? type.FullName : $"{type.FullName}.{use.Member.Name}";
            yield return AssemblyProblem.Forbidden(map.Find(use.Within, use.At), $"{name} is not on the list of allowed APIs: remove it");
        }
    }

    // Mutable has the same definition as in the analyzer.
    private static IEnumerable<AssemblyProblem> MutableStatics(ModuleDefinition module, SourceMap map)
    {
        // Compiler-generated types have static fields for delegates and constants, which never change.
        var fields = module.GetTypes().Where(type => !Synthesized.IsType(type)).SelectMany(type => type.Fields);
        foreach (var field in fields.Where(field => field is { IsStatic: true, IsLiteral: false }))
        {
            if (map.FindSymbol(field) is IFieldSymbol symbol && !MutableStaticAnalyzer.IsSharedAndMutable(symbol)) continue;
            string name = field.Name.Split('<', '>') is ["", var property, ..] ? property : field.Name;
            string format = Rules.MutableStatic.MessageFormat.ToString(CultureInfo.InvariantCulture);
            string message = string.Format(CultureInfo.InvariantCulture, format, name);
            yield return new AssemblyProblem(map.Find(field, null), Rules.MutableStatic.Id, message);
        }
    }
}

/// <summary>A broken rule in the assembly.</summary>
/// <param name="From">The statement or declaration that caused it.</param>
/// <param name="Rule">The rule's id in a build.</param>
/// <param name="Message">The error, a colon, and what to do instead.</param>
internal sealed record AssemblyProblem(SourceSpan From, string Rule, string Message)
{
    public SourceProblem Problem => SourceProblem.OfRule(From.Shown, Rule, Message);

    /// <summary>Creates the problem for a forbidden feature of the language or the base library.</summary>
    public static AssemblyProblem Forbidden(SourceSpan from, string message) => new(from, Rules.ForbiddenConstruct.Id, message);
}
