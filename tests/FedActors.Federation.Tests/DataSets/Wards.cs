using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Sources;
using FedActors.Data.Sources;
using FedActors.Hocon;

namespace FedActors.Federation.Tests.DataSets;

/// <summary>A site's table in a temporary directory.</summary>
internal sealed class Wards : IDisposable
{
    public const string Header = "row,age,ward,died,stay,name";

    private readonly TemporaryDirectory _directory = new();

    public Wards(IEnumerable<string> lines) => File.WriteAllLines(Path, lines);

    public string Path => _directory["wards.csv"];

    /// <summary>Generates rows whose age is 100 plus the row index, so that an example identifies its row.</summary>
    public static IEnumerable<string> Rows(int count) => Enumerable.Range(0, count)
        .Select(row => $"{row + 1},{100 + row},{new[] { "icu", "surgery", "Geriatrics" }[row % 3]},{(row % 2 == 0 ? "no" : "yes")},{row % 7}.5,P{row % 25:00}").Prepend(Header);

    public static int[] AgesOf(Learning.Datasets.ExampleSet examples) => [.. examples.Features.ToArray().Where(value => value >= 100).Select(value => (int)value)];

    public DataOptions Source(string settings = "csv.label = died") =>
        DataSettings.Section.Read(new ConfigSection(HoconDocument.ParseText($"source = csv, csv.file = \"{Path}\"\n{settings}", "node.conf")), new() { RunMayNameLabel = true });

    public FederationOptions Run(string data) =>
        Texts.Options($"model.kind = mlp, data {{ source = csv, centres = 1, csv {{ file = \"{Path}\", standardise = false }}\n{data} }}");

    public SiteExamples Load(string data) => ExampleSources.Require(Run(data));

    public void Dispose() => _directory.Dispose();
}
