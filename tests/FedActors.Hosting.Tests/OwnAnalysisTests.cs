using System.Text.Json;
using FedActors.Analyses.Results;
using FedActors.Analyses.StudyResults;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Hocon.Values;
using FedActors.Seed.Tabular.Stored;
using FedActors.Storage;
using FedActors.Storage.Opening;
using KMeans;

namespace FedActors.Hosting.Tests;

/// <summary>Tests a custom analysis method, installed by a program or from an assembly.</summary>
public sealed class OwnAnalysisTests
{
    private const string Study = """
        name = clusters, run.members-min = 3
        analysis { kind = k-means, columns = [x, y], centres = [0, 0, 3, 3] }

        """;

    private const string Data = "data { source = csv, csv.file = patients.csv }";

    [Fact]
    public void The_sample_has_fewer_than_sixty_lines() =>
        Assert.InRange(File.ReadAllLines(Path.Combine(Checkout.Root, "samples/KMeans/KMeans.cs")).Length, 1, 59);

    [Fact]
    public async Task Three_sites_compute_masked_k_means_and_a_site_that_lacks_the_method_declines()
    {
        // Two clusters around (1, 2) and (21, 12). The second is far from its initial centre.
        string Table(int site) => string.Join('\n', Enumerable.Range(0, 30)
            .Select(row => $"{(row % 2 * 20) + site},{(row % 2 * 10) + (row % 5)}").Prepend("x,y"));
        await using var federation = new Federation(Study, Data);
        await federation.SeedAsync(seed => seed.AddAnalysis(new KMeansMethod()));
        await federation.NodeAsync("dora", 3, _ => { }, Table(3));
        await federation.SaysAsync("it has not installed the analysis method \"k-means\"");
        await federation.NodeAsync("anna", 0, node => node.AddAnalysis(new KMeansMethod()), Table(0));
        await federation.NodeAsync("ben", 1, node => node.AddAnalysis(new KMeansMethod()), Table(1));
        await federation.NodeAsync("carla", 2, node =>
            node.Settings.Add($"analysis-assembly=\"{typeof(KMeansMethod).Assembly.Location}\""), Table(2));
        await federation.SaysAsync("the run has ended");

        using FederationStore store = StoreFactory.Open(
            StoreAddress.Parse($"sqlite:{federation.Directory}/kits/seed-1/store"), new StoreOptions { ReadOnly = true });
        byte[] json = QueryBlob.Unpack(
            StoredColumns.Read(store, store.ReadEntries("clusters").Last().Open(store.Name).NextModel)!);
        StudyResult result = JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!;
        Assert.Equal(("anna ben carla", true), (string.Join(' ', result.Study.Sites), result.Study.IsMasked));
        Assert.Equal([["0", "45", "1", "2"], ["1", "45", "21", "12"]], result.Analyses[0].Tables![0].Rows);
    }

    [Fact]
    public void An_assembly_without_a_method_is_refused_and_none_reaches_the_stored_settings()
    {
        string Named(Type type) => $"{Study}analysis-assembly = \"{type.Assembly.Location}\"";
        Assert.Contains("the assembly contains no analysis method", Assert.Throws<HoconException>(
            () => TabularSettings.Reader.ReadStored(Named(typeof(FedActorsOptions)), "run.conf")).Message, StringComparison.Ordinal);
        Assert.DoesNotContain("KMeans", Configuration.Sections.EffectiveConfiguration.Json(
            TabularSettings.Reader.ReadStored(Named(typeof(KMeansMethod)), "run.conf")), StringComparison.Ordinal);
    }
}
