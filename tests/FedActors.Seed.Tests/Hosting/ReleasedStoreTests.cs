using System.Reflection;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Seed.Registration;
using FedActors.Storage;
using FedActors.Storage.Audit;
using FedActors.Storage.Opening;
using Microsoft.Extensions.Logging.Abstractions;
using Shared;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>Opens the seed node's kit and store of each real release, as an upgraded seed node does.</summary>
public sealed class ReleasedStoreTests
{
    public static TheoryData<string> Releases => [.. ReleasedFiles.All];

    [Fact]
    public void Every_earlier_release_has_its_files()
    {
        string version = typeof(BegunRun).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
        int minor = Version.Parse(version.Split('+', '-')[0]).Minor;

        Assert.Equal(Enumerable.Range(1, minor - 1).Select(earlier => $"0.{earlier}.0").Order(), ReleasedFiles.All);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_store_migrates_with_all_its_rounds_models_receipts_and_sites(string release)
    {
        using var files = new ReleasedFiles(release);
        using FederationStore store = Open(files);

        AuditReport found = StoreAudit.Check(store);

        Assert.True(found.IsSound, string.Join('\n', found.Findings));
        Assert.InRange(found.Rounds, 1, 4999);
        Assert.Equal(
            (Recorded("rounds"), Recorded("blobs"), Recorded("receipts")), (found.Rounds, found.Blobs, found.Receipts));
        Assert.Equal(["anna", "ben"], store.Sites.All().Select(site => site.Site.Name).Order());

        long Recorded(string name) => files.Audit.GetProperty(name).GetInt64();
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void An_unfinished_run_is_read_with_the_settings_that_it_began_with(string release)
    {
        using var files = new ReleasedFiles(release);
        using FederationStore store = Open(files);
        RegisteredRun begun = store.Runs.Find(ReleasedFiles.Run)!;

        FederationOptions stored = TabularSettings.Reader.ReadStored(begun);

        Assert.Equal(begun.Configuration, stored.Configuration);
        Assert.Equal((5000, 2, 20), (stored.Run.RoundsMax, stored.Run.UploadsMin, stored.Run.Local.Epochs));
        Assert.Null(stored.Run.Encryption);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_file_in_a_seed_nodes_kit_still_means_its_unfinished_run(string release)
    {
        using var files = new ReleasedFiles(release);
        using FederationStore store = Open(files);
        SeedOptions read = TabularSettings.Reader.ReadSeed(ConfigurationLoader.Load(files["kits/seed/seed.conf"], []));

        FederationOptions resumed = BegunRun.Resume(read, store, NullLogger.Instance).Federation;

        Assert.Equal(ReleasedFiles.Run, resumed.Name);
        Assert.Null(BegunRun.Conflict(store, resumed));
    }

    private static FederationStore Open(ReleasedFiles files) =>
        StoreFactory.Open(new StoreAddress.Sqlite(files["kits/seed/store"]), new StoreOptions());
}
