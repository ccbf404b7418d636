using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>Tests the configuration file that users include for sites of very different speeds.</summary>
public sealed class HeterogeneousConfigurationTests
{
    [Fact]
    public void Including_it_turns_on_what_slow_centres_need()
    {
        using var directory = new TemporaryDirectory();
        File.Copy(Path.Combine(AppContext.BaseDirectory, "heterogeneous.conf"), directory["heterogeneous.conf"]);
        File.WriteAllText(directory["mine.conf"], "include required(\"heterogeneous.conf\")\nname = mine");
        RunOptions run = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(directory["mine.conf"], [])).Run;
        Assert.Equal((true, true, 1.3, LateUpdatePolicy.Carry), (run.AdaptiveDeadline.Enabled, run.TaskSizing.Enabled, run.OverSelection, run.Late));
    }
}
