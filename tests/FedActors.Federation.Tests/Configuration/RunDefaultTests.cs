using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Data.Partitions;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>The defaults that the settings reader gives a run on real data.</summary>
public sealed class RunDefaultTests
{
    private const string OnSites = "data { source = declared, label = y }, model.kind = mlp\n";

    [Fact]
    public void A_run_file_is_masked_and_automatic_and_shares_its_split()
    {
        FederationOptions run = Texts.Options(OnSites);

        Assert.Equal(
            (true, true, SplitKind.Shared, true, 2),
            (run.IsAutomatic, run.Run.AutomaticCompression, run.Data.Split, run.Run.Encryption!.FollowsQuorum, run.Run.UploadsMin));
    }

    [Theory]
    [InlineData("aggregation.encryption = none")]
    [InlineData("aggregation.rule = median")]
    [InlineData("run.late = carry")]
    [InlineData("compression.values = int8")]
    [InlineData("training.evaluate-first = true")]
    [InlineData("strategy.name = scaffold")]
    [InlineData("run.mode = fedasync")]
    [InlineData("run.best-by = loss")]
    [InlineData("run.uploads-min = 1")]
    [InlineData("run.cohort = 1")]
    [InlineData("data.centres = 1")]
    [InlineData("run { cohort = 4, over-selection = 2 }")]
    public void Masks_yield_to_a_stated_setting_that_excludes_them(string setting) =>
        Assert.Null(Texts.Options(OnSites + setting).Run.Encryption);

    [Theory]
    [InlineData("data.centres = 2")]
    [InlineData("training.clip-norm = 1")]
    [InlineData("strategy.name = fedprox")]
    [InlineData("training.automatic = false, compression.automatic = false")]
    [InlineData("aggregation.corruption-rate = 0.3")]
    [InlineData("data { source = none, label = null }, model { kind = python, script = train.py }")]
    public void Masks_stay_with_every_other_setting(string setting) =>
        Assert.NotNull(Texts.Options(OnSites + setting).Run.Encryption);

    [Fact]
    public void A_stated_share_of_colluders_is_kept() => Assert.Equal(
        (false, 0.3),
        Texts.Options($"{OnSites}aggregation.corruption-rate = 0.3").Run.Encryption is { } masks
            ? (masks.FollowsQuorum, masks.CorruptionRate) : default);

    [Fact]
    public void Generated_data_get_no_masks_and_keep_the_stated_training()
    {
        FederationOptions run = Texts.Options("data.source = blobs");

        Assert.Equal((false, null), (run.IsAutomatic, run.Run.Encryption));
    }

    [Fact]
    public void A_copy_of_the_reference_has_the_same_defaults()
    {
        FederationOptions run = Texts.Options($"{TabularSettings.Reader.RunReference.Text}\n{OnSites}");

        Assert.Equal(
            (true, true, SplitKind.Shared, true),
            (run.IsAutomatic, run.Run.AutomaticCompression, run.Data.Split, run.Run.HidesUpdates));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stored_run_keeps_its_identity_with_and_without_the_defaults(bool hasDefaults)
    {
        FederationOptions begun = hasDefaults ? Texts.Options(OnSites) : TabularSettings.Reader.ReadAsStated(Texts.Section(OnSites));

        FederationOptions stored = TabularSettings.Reader.ReadStored(EffectiveConfiguration.Json(begun), "store");

        Assert.Equal((hasDefaults, hasDefaults), (stored.IsAutomatic, stored.Run.HidesUpdates));
        Assert.Equal((begun.Configuration, begun.Data.Split), (stored.Configuration, stored.Data.Split));
    }
}
