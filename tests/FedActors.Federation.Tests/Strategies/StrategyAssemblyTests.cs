using FedActors.Configuration.Options;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using My.Strategies;

namespace FedActors.Federation.Tests.Strategies;

/// <summary>Tests a custom strategy from an assembly that the configuration names.</summary>
public sealed class StrategyAssemblyTests
{
    private static readonly string Here = typeof(Damped).Assembly.Location;

    [Fact]
    public void A_strategy_of_ones_own_trains_by_its_name()
    {
        FederationOptions options = Texts.Options($$"""
            strategy { assembly = "{{Here}}", name = damped, damped.share = 0.75 }
            run { rounds = 3, cohort = 3 }, data { source = blobs, centres = 3 }
            """);
        Assert.Equal(new StrategyTerms("damped", [new StrategySetting("share", 0.75)]), options.Strategy.Terms);
        Assert.Equal(options.Strategy.Terms, options.Run.Local.Strategy);
        Outcome run = Outcome.Of(options);
        Assert.Equal(RunEndReason.RoundsDone, run.End.Reason);
        Assert.All(run.Journal.Read(options.Run.RunId), record => Assert.Equal("damped", record.Strategy));
    }

    [Fact]
    public void Centres_train_with_its_half_without_being_told_that_it_has_one()
    {
        Outcome run = Outcome.Of(Texts.Options($$"""
            strategy { assembly = "{{Here}}", name = halted }
            run { rounds = 3, cohort = 3 }, data { source = blobs, centres = 3 }
            """));
        Assert.Equal(RunEndReason.RoundsDone, run.End.Reason);
        Assert.Single(run.Log.Rows.Select(row => row.EvaluatedLoss).Distinct());
    }

    [Fact]
    public void Its_settings_are_checked_like_all_others() =>
        Assert.Contains("share", Refusal($"strategy {{ assembly = \"{Here}\", name = damped, damped.share = 7 }}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("nowhere.dll", "the file does not exist")]
    [InlineData("FedActors.Core.xml", "cannot be loaded as an assembly")]
    [InlineData("FedActors.Core.dll", "contains no strategy")]
    public void What_is_no_assembly_of_strategies_is_refused_at_its_place(string file, string reason)
    {
        string message = Refusal($"strategy.assembly = \"{Path.Combine(Path.GetDirectoryName(Here)!, file)}\"");
        Assert.Contains("strategy.assembly", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_for_newcomers_shows_just_this_strategy_and_names_all_others()
    {
        string root = Here;
        while (!File.Exists(Path.Combine(root, "FedActors.sln")))
        {
            root = Path.GetDirectoryName(root)!;
        }

        string source = File.ReadAllText(Path.Combine(root, "tests/My.Strategies/Damped.cs"));
        string page = File.ReadAllText(Path.Combine(root, "docs/STRATEGIES.md"));
        Assert.Contains($"```csharp\n{source}```", page, StringComparison.Ordinal);
        Assert.All(StrategyCatalogue.BuiltIn.Names, name => Assert.Contains($"`{name}`", page, StringComparison.Ordinal));
    }

    private static string Refusal(string text) => Assert.Throws<HoconException>(() => Texts.Options(text)).Message;
}
