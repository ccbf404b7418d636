using Mono.Cecil;

namespace Tidy.Tests;

/// <summary>Reads from compiled assemblies whose internal types and members they use.</summary>
/// <param name="pathOf">Returns the file of a project's assembly.</param>
public sealed class FriendAssemblies(Func<string, string> pathOf) : IAssemblyResolver
{
    private readonly Dictionary<string, AssemblyDefinition> _assemblies = [];

    /// <summary>Whether <paramref name="user"/> could not be compiled without the internals of the other project.</summary>
    /// <param name="sources">The user's source text. The compiler copies constants, so metadata does not show their use.</param>
    public bool UsesInternals(string user, string owner, IEnumerable<string> sources)
    {
        ModuleDefinition module = Load(user).MainModule;
        return module.GetTypeReferences().Any(type => type.Scope.Name == owner && IsInternal(type.Resolve()))
            || module.GetMemberReferences().Any(member =>
                member.DeclaringType is { IsArray: false } type && type.Scope.Name == owner && IsInternal(member.Resolve()))
            || InternalConstants(owner).Any(name => sources.Any(text => text.Contains(name, StringComparison.Ordinal)));
    }

    public AssemblyDefinition Resolve(AssemblyNameReference name) => Load(name.Name);

    public AssemblyDefinition Resolve(AssemblyNameReference name, ReaderParameters parameters) => Load(name.Name);

    public void Dispose()
    {
        foreach (AssemblyDefinition assembly in _assemblies.Values)
        {
            assembly.Dispose();
        }
    }

    private static bool IsInternal(IMemberDefinition? member) => member switch
    {
        null => false,
        TypeDefinition { IsNotPublic: true } or TypeDefinition { IsNestedAssembly: true } => true,
        MethodDefinition { IsPublic: false, IsFamily: false } or FieldDefinition { IsPublic: false, IsFamily: false } => true,
        _ => IsInternal(member.DeclaringType),
    };

    private IEnumerable<string> InternalConstants(string project) =>
        from type in Load(project).MainModule.GetTypes()
        from field in type.Fields
        where field.IsLiteral && !field.IsPrivate && !type.IsNestedPrivate && IsInternal(field)
        select $"{type.Name}.{field.Name}";

    private AssemblyDefinition Load(string name) => _assemblies.TryGetValue(name, out AssemblyDefinition? known)
        ? known
        : _assemblies[name] = AssemblyDefinition.ReadAssembly(pathOf(name), new ReaderParameters { AssemblyResolver = this });
}
