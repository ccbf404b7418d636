using System.Text.RegularExpressions;
using System.Xml.Linq;
using Mono.Cecil;
using Surface;

namespace FedActors.Hosting.Tests;

/// <summary>Checks that the public API changes only deliberately.</summary>
public sealed class PublicApiTests
{
    private static readonly string[] Compiled =
        ["Hosting", "Jobs", "Prediction", "Cluster", "Actors", "Core", "Kernel", "Analyses"];

    // The projects whose output becomes the packages.
    private static readonly string[] Packed = ["FedActors.Hosting", "FedActors.Cli", "FedActors.Torch.Jobs"];

    [Fact]
    public void Every_public_type_in_the_packages_is_listed()
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        using var all = ReducedAssemblies.Read([.. Packed
            .SelectMany(project => Directory.GetFiles(Path.Combine(own.FullName, "../..", project, own.Name), "FedActors.*.dll"))
            .DistinctBy(Path.GetFileName)]);
        string file = Path.Combine(Checkout.Root, "packages", "Hosting", ReducedAssemblies.ListFile);
        string present = KeepGetters(all.ListAll(), File.ReadAllText(file));
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_API") == "1")
        {
            File.WriteAllText(file, present);
        }

        Assert.True(File.ReadAllText(file) == present, $"""
            The public API has changed. Keep each removed or renamed member as an obsolete adapter.
            To update {file}, run:
            FEDACTORS_WRITE_API=1 dotnet FedActors.Hosting.Tests.dll --filter-class "*PublicApiTests"
            New: {string.Join(", ", present.Split('\n').Except(File.ReadAllLines(file)).Take(10))}
            Gone: {string.Join(", ", File.ReadAllLines(file).Except(present.Split('\n')).Take(10))}
            """);
    }

    [Fact]
    public void Completion_offers_the_types_that_the_manual_uses_and_hides_those_that_are_only_reachable()
    {
        string folder = Directory.CreateTempSubdirectory("fedactors-test-").FullName, projects = $"{Checkout.Root}/artifacts/obj";
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        using var reduced = ReducedAssemblies.Read(
            [.. Compiled.Select(name => $"{projects}/FedActors.{name}/{configuration}/ref/FedActors.{name}.dll")]);
        reduced.Write(folder);
        ILookup<bool, TypeDefinition> isHidden = Directory.GetFiles(folder, "*.dll")
            .SelectMany(file => ModuleDefinition.ReadModule(new MemoryStream(File.ReadAllBytes(file))).Types)
            .Where(type => type.IsPublic)
            .ToLookup(type => type.CustomAttributes.Any(each => each.AttributeType.Name == "EditorBrowsableAttribute"));
        Directory.Delete(folder, recursive: true);
        IEnumerable<string> used = Directory.GetFiles(Path.Combine(Checkout.Root, "docs"), "*.md", SearchOption.AllDirectories)
            .SelectMany(page => File.ReadAllText(page).Split("```csharp").Skip(1))
            .SelectMany(block => Regex.Split(block.Split("```")[0], @"[^\w.]+")).Select(path => path.Split('.')[0]);

        Assert.Contains(isHidden[true], type => type.Name == "RunSupervisor");
        Assert.DoesNotContain(isHidden[true], type => type.Namespace == "FedActors");
        Assert.Empty(isHidden[true].Select(type => type.Name).Intersect(used));
        Assert.DoesNotContain(isHidden[false], type => type.Namespace is "FedActors.Core.Rounds" or "FedActors.Core.Payloads");
    }

    [Fact]
    public void Everything_in_the_reference_assemblies_is_documented()
    {
        using var reduced = ReducedAssemblies.Read(
            [.. Compiled.Select(name => Path.Combine(AppContext.BaseDirectory, $"FedActors.{name}.dll"))]);
        Dictionary<string, XElement> written = Compiled
            .SelectMany(name => XDocument.Load(Path.Combine(AppContext.BaseDirectory, $"FedActors.{name}.xml")).Descendants("member"))
            .GroupBy(member => member.Attribute("name")!.Value.Split('(')[0].Split("``")[0][2..])
            .ToDictionary(members => members.Key, members => members.First());
        var missing = new List<string>();
        string type = "";
        foreach (string line in reduced.List().Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string name = line.Split('(')[0].Split(" { ")[0].Split(' ')[^1].Replace('/', '.');
            if (line[0] != ' ')
            {
                type = name;
            }
            else if (name is "new" or "EqualityContract" || (written.TryGetValue(type, out XElement? record) && record.Elements("param").Any(parameter => parameter.Attribute("name")!.Value == name)))
            {
                continue;
            }

            string whole = line[0] == ' ' ? $"{type}.{name}" : type;
            if (!written.ContainsKey(whole))
            {
                missing.Add(whole);
            }
        }

        Assert.Empty(missing);
    }

    /// <summary>A property that gains a setter keeps its earlier line too, so that only a break removes a line.</summary>
    private static string KeepGetters(string present, string listed)
    {
        HashSet<(string Type, string Line)> earlier = [.. AddTypes(listed)];
        return string.Join('\n', AddTypes(present).SelectMany(each =>
        {
            string getter = each.Line.Replace("{ get; set; }", "{ get; }", StringComparison.Ordinal);
            return getter != each.Line && earlier.Contains((each.Type, getter)) ? [getter, each.Line] : new[] { each.Line };
        }));
    }

    private static IEnumerable<(string Type, string Line)> AddTypes(string list)
    {
        string type = "";
        foreach (string line in list.Split('\n'))
        {
            type = line.StartsWith(' ') ? type : line;
            yield return (type, line);
        }
    }
}
