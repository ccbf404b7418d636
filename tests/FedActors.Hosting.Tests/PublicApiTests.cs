using System.Xml.Linq;
using Surface;

namespace FedActors.Hosting.Tests;

/// <summary>Checks that the public API changes only deliberately.</summary>
public sealed class PublicApiTests
{
    private static readonly string[] Compiled = ["Hosting", "Cluster", "Core", "Kernel", "Analyses"];

    [Fact]
    public void The_package_shows_what_its_list_says()
    {
        using var reduced = ReducedAssemblies.Read(
            [.. Compiled.Select(name => Path.Combine(AppContext.BaseDirectory, $"FedActors.{name}.dll"))]);
        string file = Path.Combine(Checkout.Root, "packages", "Hosting", ReducedAssemblies.ListFile), present = reduced.List();
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_API") == "1")
        {
            File.WriteAllText(file, present);
        }

        Assert.True(File.ReadAllText(file) == present, $"""
            The public classes have changed. Whoever has a program of their own has to change it, too, where something is gone or has another name.
            If that is wanted: FEDACTORS_WRITE_API=1 dotnet FedActors.Hosting.Tests.dll --filter-class "*PublicApiTests" writes {file} anew.
            New: {string.Join(", ", present.Split('\n').Except(File.ReadAllLines(file)).Take(10))}
            Gone: {string.Join(", ", File.ReadAllLines(file).Except(present.Split('\n')).Take(10))}
            """);
    }

    [Fact]
    public void Whatever_it_shows_is_documented()
    {
        Dictionary<string, XElement> written = Compiled
            .SelectMany(name => XDocument.Load(Path.Combine(AppContext.BaseDirectory, $"FedActors.{name}.xml")).Descendants("member"))
            .GroupBy(member => member.Attribute("name")!.Value.Split('(')[0].Split("``")[0][2..])
            .ToDictionary(members => members.Key, members => members.First());
        var missing = new List<string>();
        string type = "";
        foreach (string line in File.ReadLines(Path.Combine(Checkout.Root, "packages", "Hosting", ReducedAssemblies.ListFile)).Where(line => line.Length > 0))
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
