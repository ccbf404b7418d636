using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Reports.Summaries;
using FedActors.Seed.Regions;

namespace FedActors.Seed.Tests.Regions;

public sealed class SettingsAboveTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("", "compression { values = int8, top-k = 0.1, download = int4 }")]
    [InlineData("", "strategy { name = fedprox, fedprox.mu = 0.3 }")]
    [InlineData("", "strategy.name = fedsgd, run.examples-max = 70")]
    [InlineData("strategy.name = scaffold, compression.values = float16", "")]
    public void A_region_has_the_run_that_it_would_have_with_the_settings_from_above_in_its_file(string own, string above)
    {
        FederationOptions taken = SettingsAbove.Apply(ChangedSettings.ForRegions(Read(above)), Read($"run.cohort = 4\n{own}"));
        Assert.Equal(EffectiveConfiguration.Json(Read($"run.cohort = 4\n{above}")), EffectiveConfiguration.Json(taken));
    }

    [Theory]
    [InlineData("aggregation.encryption = secagg, training.clip-norm = 1, run.uploads-min = 8", "aggregation.encryption", "\"none\"")]
    [InlineData("run.receipts = required", "run.receipts", "\"off\"")]
    [InlineData("", "strategy.name", "\"unknown\"")]
    [InlineData("", "compression.top-k", "7")]
    [InlineData("", "compression.values", "${HOME}")]
    public void A_region_keeps_what_protects_its_centres_and_takes_nothing_invalid(string own, string name, string value)
    {
        var error = Assert.Throws<MalformedInputException>(() => SettingsAbove.Apply(new Dictionary<string, string> { [name] = value }, Read(own)));
        Assert.Contains($"{name} = {value} (here ", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_run_above_names_no_code_for_the_region_to_load()
    {
        var above = new Dictionary<string, string> { ["strategy.assembly"] = "\"other.dll\"", ["strategy.name"] = "\"fedprox\"" };
        StrategyOptions taken = SettingsAbove.Apply(above, Read("")).Strategy;
        Assert.Equal(("fedprox", null), (taken.Name, taken.Assembly));
    }

    private static FederationOptions Read(string file) => TabularSettings.Reader.ReadText(file, "run.conf");
}
