using System.Xml.Linq;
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
        string file = Path.Combine(Checkout.Root, "packages", "Hosting", ReducedAssemblies.ListFile), present = all.ListAll();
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
}
