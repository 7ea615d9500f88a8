using System.Reflection;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Finds the student's class that implements one of a lab's interfaces (a <i>contract</i>), and the constructor to call.</summary>
/// <remarks>Tests don't reference the student's assembly, so the compiler can't report a missing class or a wrong constructor. The error
/// messages here take the place of compiler errors, and tell the student what to write.</remarks>
internal static class SubjectClass
{
    /// <summary>Returns the first public constructor of the class <paramref name="found"/> that accepts the arguments, in this
    /// order.</summary>
    public static ConstructorInfo FindConstructor(Type found, Type contract, object[] arguments) =>
        found.GetConstructors().FirstOrDefault(constructor => Accepts(constructor, arguments))
            ?? throw new SubjectException(
                $"{SourceName(found)} has no public constructor ({Signature(contract, arguments)}); " +
                $"write `public {found.Name}({Signature(contract, arguments)})`.");

    /// <summary>Returns the only public, concrete, non-generic class that implements a contract.</summary>
    /// <param name="lowerLab">The lab of the contract, unless that is the tested lab.</param>
    /// <exception cref="SubjectException">There is no such class, or more than one.</exception>
    public static Type Find(Assembly[] assemblies, Type contract, string? lowerLab)
    {
        var implementing = Implementing(assemblies, contract);
        var usable = implementing.FindAll(type => type is { IsVisible: true, IsAbstract: false, ContainsGenericParameters: false });
        if (usable.Count == 1)
            return usable[0];

        string fix = $"write `public sealed class {SuggestedClassName(contract)} : {contract.Name}`.";
        if (usable.Count > 1)
        {
            throw new SubjectException(
                $"{usable.Count} public classes implement {contract.Name}: {string.Join(", ", usable.Select(SourceName))}; " +
                "make all but one of them internal.");
        }

        if (implementing.Count == 0)
            throw new SubjectException($"No public class implements {contract.Name}; {fix}", isUnwritten: true) { MissingLab = lowerLab };
        string why = implementing[0] switch
        {
            { IsAbstract: true } => "abstract",
            { ContainsGenericParameters: true } => "generic",
            _ => "not public",
        };
        throw new SubjectException($"No public class implements {contract.Name} ({SourceName(implementing[0])} is {why}); {fix}");
    }

    /// <summary>Lists all classes that implement a contract, usable or not, sorted by name.</summary>
    public static List<Type> Implementing(Assembly[] assemblies, Type contract)
    {
        try
        {
            return [.. assemblies.SelectMany(assembly => assembly.GetTypes())
                .Where(type => type is { IsClass: true } && contract.IsAssignableFrom(type))
                .OrderBy(type => type.FullName, StringComparer.Ordinal)];
        }
        catch (ReflectionTypeLoadException error)
        {
            string first = error.LoaderExceptions.OfType<Exception>().Select(e => e.Message).FirstOrDefault() ?? error.Message;
            throw new SubjectException($"The submission was compiled against other versions of its references; build it again: {first}");
        }
    }

    private static bool Accepts(ConstructorInfo constructor, object[] arguments)
    {
        var parameters = constructor.GetParameters();
        return parameters.Length == arguments.Length
            && parameters.Zip(arguments).All(pair => pair.First.ParameterType.IsInstanceOfType(pair.Second));
    }

    private static string SourceName(Type type) => type.FullName?.Replace('+', '.') ?? type.Name;

    private static string SuggestedClassName(Type contract) => WithoutIPrefix(contract.Name);

    private static string WithoutIPrefix(string name) =>
        name.Length > 1 && name[0] == 'I' && char.IsUpper(name[1]) ? name[1..] : name;

    private static string Signature(Type contract, object[] arguments) =>
        string.Join(", ", arguments.Select((argument, i) => FormatParameter(contract, argument.GetType(), i + 1)));

    /// <summary>Formats a constructor parameter as a student would declare it, such as <c>IRaftHost host</c>.</summary>
    /// <remarks>The argument's class usually belongs to the tests, so the student can't name it. The parameter gets the type of one of its
    /// public interfaces instead: preferably from the contract's assembly, and otherwise from any assembly but .NET's core
    /// library.</remarks>
    private static string FormatParameter(Type contract, Type argument, int number)
    {
        var declared = argument.GetInterfaces().FirstOrDefault(i => i.IsPublic && i.Assembly == contract.Assembly)
            ?? argument.GetInterfaces().FirstOrDefault(i => i.IsPublic && i.Assembly != typeof(object).Assembly)
            ?? argument;
        // Students can't reference Labs.Testing, so an argument of such a type is the lab author's mistake. The message names one such
        // mistake: for a callback from the student's code (an upcall), passing the log of its calls instead of the log's Record delegate.
        if (declared.Assembly == typeof(Subject).Assembly)
            throw new SubjectException($"The suite passes {TypeName.WithArticle(declared)} to Subject.Create, but students can't use that type; for an upcall, pass its Record.");
        // Types such as string or Func<int> suggest no usable parameter name, so the parameter is numbered.
        if (declared.IsArray || declared.IsGenericType || declared.Assembly == typeof(object).Assembly)
            return $"{TypeName.Of(declared)} argument{number}";
        string name = WithoutIPrefix(declared.Name);
        // Drop the contract's name as a prefix: for IRaft, an IRaftHost is called "host".
        if (name.Length > SuggestedClassName(contract).Length && name.StartsWith(SuggestedClassName(contract), StringComparison.Ordinal))
            name = name[SuggestedClassName(contract).Length..];
        return $"{declared.Name} {char.ToLowerInvariant(name[0])}{name[1..]}";
    }
}
