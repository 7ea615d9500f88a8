using System.Reflection;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Finds the class of a submission that implements a lab's contract, and its constructor.</summary>
internal static class SubjectClass
{
    public static ConstructorInfo FindConstructor(Type found, Type contract, object[] arguments) =>
        found.GetConstructors().FirstOrDefault(constructor => Takes(constructor, arguments))
            ?? throw new SubjectException(
                $"{SourceName(found)} has no public constructor ({Signature(contract, arguments)}); " +
                $"write `public {found.Name}({Signature(contract, arguments)})`.");

    public static Type Find(Assembly[] assemblies, Type contract)
    {
        var implementing = Implementing(assemblies, contract);
        var usable = implementing.FindAll(type => type is { IsVisible: true, IsAbstract: false, ContainsGenericParameters: false });
        if (usable.Count == 1)
            return usable[0];

        string fix = $"write `public sealed class {BareName(contract)} : {contract.Name}`.";
        if (usable.Count > 1)
        {
            throw new SubjectException(
                $"{usable.Count} public classes implement {contract.Name}: {string.Join(", ", usable.Select(SourceName))}; " +
                "make all but one of them internal.");
        }

        if (implementing.Count == 0)
            throw new SubjectException($"No public class implements {contract.Name}; {fix}", isUnwritten: true);
        string why = implementing[0] switch
        {
            { IsAbstract: true } => "abstract",
            { ContainsGenericParameters: true } => "generic",
            _ => "not public",
        };
        throw new SubjectException($"No public class implements {contract.Name} ({SourceName(implementing[0])} is {why}); {fix}");
    }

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

    private static bool Takes(ConstructorInfo constructor, object[] arguments)
    {
        var parameters = constructor.GetParameters();
        return parameters.Length == arguments.Length
            && parameters.Zip(arguments).All(pair => pair.First.ParameterType.IsInstanceOfType(pair.Second));
    }

    private static string SourceName(Type type) => type.FullName?.Replace('+', '.') ?? type.Name;

    private static string BareName(Type contract) => WithoutI(contract.Name);

    private static string WithoutI(string name) => name.Length > 1 && name[0] == 'I' && char.IsUpper(name[1]) ? name[1..] : name;

    private static string Signature(Type contract, object[] arguments) =>
        string.Join(", ", arguments.Select((argument, i) => Parameter(contract, argument.GetType(), i + 1)));

    /// <summary>Formats a parameter as a student would declare it, such as <c>IRaftHost host</c>. Its type is the interface in the
    /// framework or a contract, not the argument's class.</summary>
    private static string Parameter(Type contract, Type argument, int number)
    {
        var known = argument.GetInterfaces().FirstOrDefault(i => i.IsPublic && i.Assembly == contract.Assembly)
            ?? argument.GetInterfaces().FirstOrDefault(i => i.IsPublic && i.Assembly != typeof(object).Assembly)
            ?? argument;
        if (known.Assembly == typeof(Subject).Assembly)
            throw new SubjectException($"The suite passes {TypeName.WithArticle(known)} to Subject.Create, but students can't use that type; for an upcall, pass its Record.");
        // The name of such a type, as in string or Func<int>, can't be the name of a parameter.
        if (known.IsArray || known.IsGenericType || known.Assembly == typeof(object).Assembly)
            return $"{TypeName.Of(known)} argument{number}";
        string name = WithoutI(known.Name);
        if (name.Length > BareName(contract).Length && name.StartsWith(BareName(contract), StringComparison.Ordinal))
            name = name[BareName(contract).Length..];
        return $"{known.Name} {char.ToLowerInvariant(name[0])}{name[1..]}";
    }
}
