using System.ComponentModel;
using Mono.Cecil;

namespace Surface;

/// <summary>
/// Copies of assemblies in which only the public API stays public: the listed types, and every type that their public members
/// refer to. An editor's completion offers only the listed types.
/// </summary>
public sealed class ReducedAssemblies : IDisposable
{
    /// <summary>The name of the file that lists the public API.</summary>
    public const string ListFile = "PublicApi.txt";

    // Beside the namespace FedActors: all of Hosting and Analyses, the types needed to write strategies and trainers, and the
    // messages with which actors query a run.
    private static readonly string[] Named =
    [
        "FedActors.Hosting.", "FedActors.Core.Strategies.Strategy", "FedActors.Core.Strategies.AveragingStrategy", "FedActors.Core.Strategies.StrategyNameAttribute",
        "FedActors.Core.Strategies.IStrategySettings", "FedActors.Core.Edges.ITrainer", "FedActors.Core.Edges.IPrivateTrainer",
        "FedActors.Cluster.Membership.AggregatorProxy", "FedActors.Cluster.Membership.ClientSupervisor", "FedActors.Cluster.Messages.",
        "FedActors.Analyses.", "FedActors.Core.Clients.TrainingTask", "FedActors.Core.Clients.TrainingOutcome",
        "FedActors.Core.Clients.LocalObjective", "FedActors.Core.Metrics.Evaluation", "FedActors.Core.Strategies.CentreWork",
        "FedActors.Core.Strategies.ServerRound", "FedActors.Core.Strategies.ServerSlice",
    ];

    private readonly List<AssemblyDefinition> _assemblies;
    private readonly HashSet<TypeDefinition> _shown = [];

    private ReducedAssemblies(List<AssemblyDefinition> assemblies)
    {
        _assemblies = assemblies;
        foreach (TypeDefinition type in assemblies.SelectMany(assembly => assembly.MainModule.Types).Where(IsNamed))
        {
            Show(type);
        }
    }

    /// <summary>Reads the assemblies and resolves their references to each other.</summary>
    public static ReducedAssemblies Read(IReadOnlyList<string> files)
    {
        var resolver = new Resolver();
        return new ReducedAssemblies([.. files.Select(file => resolver.Add(AssemblyDefinition.ReadAssembly(file, new ReaderParameters { AssemblyResolver = resolver, InMemory = true })))]);
    }

    /// <summary>Lists the types that stay public in the copies, with one line for each type and member.</summary>
    public string List() => PublicType.Describe(_shown);

    /// <summary>Lists every public type of the original assemblies in the same format.</summary>
    public string ListAll() =>
        PublicType.Describe(_assemblies.SelectMany(assembly => assembly.MainModule.GetTypes()).Where(PublicType.IsVisible));

    /// <summary>Writes the reduced assemblies and the API listing to the folder.</summary>
    public void Write(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (AssemblyDefinition assembly in _assemblies)
        {
            foreach (TypeDefinition type in assembly.MainModule.Types.Where(type => type.IsPublic && !_shown.Contains(type)))
            {
                type.IsNotPublic = true;
            }

            foreach (TypeDefinition type in assembly.MainModule.Types.Where(type => type.IsPublic && !IsNamed(type)))
            {
                HideFromCompletion(type);
            }

            assembly.Write(Path.Combine(folder, $"{assembly.Name.Name}.dll"));
        }

        File.WriteAllText(Path.Combine(folder, ListFile), List());
    }

    /// <inheritdoc/>
    public void Dispose() => _assemblies.ForEach(assembly => assembly.Dispose());

    private static bool IsNamed(TypeDefinition type)
    {
        bool Matches(string name) =>
            type.FullName == name || (name[^1] == '.' && type.FullName.StartsWith(name, StringComparison.Ordinal));
        return type.IsPublic && (type.Namespace == "FedActors" || Named.Any(Matches));
    }

    private static void HideFromCompletion(TypeDefinition type)
    {
        // Importing the attribute by reflection would refer to System.Private.CoreLib, which compilers do not have.
        ModuleDefinition module = type.Module;
        TypeReference Refer(Type known) =>
            new(known.Namespace, known.Name, module, module.TypeSystem.CoreLibrary, known.IsValueType);
        var constructor = new MethodReference(".ctor", module.TypeSystem.Void, Refer(typeof(EditorBrowsableAttribute)))
        {
            HasThis = true, Parameters = { new ParameterDefinition(Refer(typeof(EditorBrowsableState))) },
        };

        // ECMA-335, II.23.3: the prolog, a 32-bit argument and the number of named arguments.
        type.CustomAttributes.Add(new CustomAttribute(constructor, [1, 0, (byte)EditorBrowsableState.Never, 0, 0, 0, 0, 0]));
    }

    private void Show(TypeReference? type)
    {
        if (type is GenericInstanceType generic)
        {
            generic.GenericArguments.ToList().ForEach(Show);
        }

        if (type is null or GenericParameter || (type is TypeSpecification specific && specific.ElementType is GenericParameter))
        {
            return;
        }

        string home = (type.GetElementType().Scope as AssemblyNameReference)?.Name ?? type.Module.Assembly.Name.Name;
        if (_assemblies.Find(assembly => assembly.Name.Name == home)?.MainModule.GetType(type.GetElementType().FullName) is not { } found || !_shown.Add(found))
        {
            return;
        }

        Show(found.BaseType);
        Show(found.DeclaringType);
        found.Interfaces.ToList().ForEach(implemented => Show(implemented.InterfaceType));
        found.NestedTypes.Where(nested => nested.IsNestedPublic).ToList().ForEach(Show);
        foreach (MethodDefinition method in found.Methods.Where(method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly))
        {
            Show(method.ReturnType);
            method.Parameters.ToList().ForEach(parameter => Show(parameter.ParameterType));
        }

        found.Fields.Where(field => field.IsPublic).ToList().ForEach(field => Show(field.FieldType));
    }

    private sealed class Resolver : BaseAssemblyResolver
    {
        private readonly Dictionary<string, AssemblyDefinition> _known = [];

        public AssemblyDefinition Add(AssemblyDefinition assembly) => _known[assembly.Name.Name] = assembly;

        public override AssemblyDefinition Resolve(AssemblyNameReference name, ReaderParameters parameters) =>
            _known.TryGetValue(name.Name, out AssemblyDefinition? known) ? known : base.Resolve(name, parameters);
    }
}
