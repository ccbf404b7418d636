using System.IO.Compression;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using FedActors.Bench.Cluster;

namespace FedActors.Bench.Precompilation;

/// <summary>
/// Converts the lists of <see cref="JitRecorder"/> into profiles for the ReadyToRun compiler. A profile (MIBC) is a zipped
/// assembly that names methods with ldtoken instructions. It is never executed or shipped.
/// </summary>
internal static class StartupProfile
{
    public const string Word = "--write-profiles";

    public const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private const string FileName = "startup.mibc";

    public static string[] Projects { get; } = ["FedActors.Cli", "FedActors.Seed", "FedActors.Node"];

    public static int Write(string lists, string sources)
    {
        var programs = new AssemblyDependencyResolver(Programs.Cli);
        AssemblyLoadContext.Default.Resolving += (context, name) =>
            programs.ResolveAssemblyToPath(name) is { } path ? context.LoadFromAssemblyPath(path) : null;
        foreach (string project in Projects)
        {
            string[] lines =
                [.. Directory.GetFiles(lists, $"{project}.*").SelectMany(File.ReadLines).Distinct().Order(StringComparer.Ordinal)];
            MethodBase[] methods = [.. lines.Select(line => Resolve(line.Split('\t'))).OfType<MethodBase>()];
            using var zip = new ZipArchive(File.Create(Path.Combine(sources, project, FileName)), ZipArchiveMode.Create);
            using Stream entry = zip.CreateEntry($"{FileName}.dll", CompressionLevel.SmallestSize).Open();
            AssemblyOf(methods).Save(entry);
            Console.WriteLine($"{project}: {methods.Length} of {lines.Length} recorded methods");
        }

        return 0;
    }

    private static MethodBase? Resolve(string[] fields)
    {
        static Type TypeOf(string name) => Type.GetType(name, throwOnError: true)!;
        try
        {
            MethodBase? method = TypeOf(fields[0]).GetMembers(Declared).OfType<MethodBase>()
                .FirstOrDefault(each => $"{each.MetadataToken}" == fields[1]);
            return fields.Length == 2 ? method : (method as MethodInfo)?.MakeGenericMethod([.. fields[2..].Select(TypeOf)]);
        }
        catch (Exception error) when (error is IOException or TypeLoadException or ArgumentException)
        {
            // For instance, the type belongs to a user's assembly.
            return null;
        }
    }

    private static PersistedAssemblyBuilder AssemblyOf(MethodBase[] methods)
    {
        var assembly = new PersistedAssemblyBuilder(new AssemblyName("startup"), typeof(object).Assembly);
        ModuleBuilder module = assembly.DefineDynamicModule("startup");
        MethodBuilder Define(string name) =>
            module.DefineGlobalMethod(name, MethodAttributes.Static | MethodAttributes.Public, null, null);

        // The compiler reads a group if it may compile the assemblies in the group's name.
        ILGenerator index = Define("AssemblyDictionary").GetILGenerator();
        MethodBuilder group = Define("Methods");
        index.Emit(OpCodes.Ldstr, "System.Private.CoreLib;");
        index.Emit(OpCodes.Ldtoken, group);
        index.Emit(OpCodes.Pop);

        ILGenerator list = group.GetILGenerator();
        foreach (MethodBase method in methods)
        {
            list.Emit(OpCodes.Ldtoken, method is ConstructorInfo constructor
                ? module.GetMethodMetadataToken(constructor) : module.GetMethodMetadataToken((MethodInfo)method));
            list.Emit(OpCodes.Pop);
        }

        module.CreateGlobalFunctions();
        return assembly;
    }
}
